# What people do with this tree. `make` alone lists it.

SHELL := /bin/bash
FILTER ?=
only = --only='$(subst ','\'',$(FILTER))'
SECONDS ?= 300
HISTORIES ?= 100000
ARCH ?=
# Only the command line sets these three: many pipelines have a variable IMAGE for something else.
IMAGE :=
CHECKSUMS :=
PART :=
# Without bytecode, pytest takes three times as long to start.
unexport PYTHONDONTWRITEBYTECODE
export PYTHONPYCACHEPREFIX := $(CURDIR)/.build/bytecode
export PATH := $(CURDIR)/.build/python/bin:$(PATH)

.PHONY: help run build check test test-optimised test-static test-long simulate lint format bench fuzz release static dynamic package image docs
.PHONY: test-extended editor reference image-index publish python lock

check test test-extended test-optimised test-static test-long lint format bench fuzz lock: python
reference release static dynamic package image publish: python

help: ## this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-15s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	@echo
	@echo '  make test FILTER=KVEngineTests   unit tests with this text in their name, or else system tests'
	@echo '  make test FILTER=kv2/            with a slash: system tests and transcripts with this text in their path'
	@echo '  make test-long PART=sanitizers   CONTRIBUTING.md lists the parts'
	@echo '  make run COFFER_PORT=8300 COFFER_FOLDER=/somewhere'

run: ## a durable node on this machine, in ./.coffer
	@Scripts/quick-build --product coffer
	@echo 'This runs the unoptimised build, .build/quick/release/coffer. `make build` makes the optimised one.'
	@exec Scripts/run-node

build: ## the program, optimised and with the Swift runtime inside, at .build/release/coffer
	@Scripts/optimised-build

python: ## Python with the libraries of the tests and scripts, in .build/python
	@Scripts/test-programs python

lock: ## write the latest releases of those libraries to Tests/requirements.txt
	@uv pip compile pyproject.toml --quiet --upgrade --universal --generate-hashes --custom-compile-command 'make lock' \
		--output-file Tests/requirements.txt

editor: ## the build from which sourcekit-lsp knows all modules
	@Scripts/toolchain swift build

check: ## lint, and the unit tests that your changes concern
	@Scripts/test-programs lint
	@exec Scripts/test check

# With a filter, Scripts/test installs the servers only if it comes to system tests.
test: ## lint, unit tests and the core system tests
	$(if $(FILTER),,@Scripts/test-programs lint core)
	@exec Scripts/test test $(only)

test-extended: ## the other system tests: Kubernetes, web UI, further databases, migrations and the manual
	$(if $(FILTER),,@Scripts/test-programs extended)
	@exec Scripts/test extended $(only)

test-optimised: ## transcripts, crashes and three nodes with the optimised program
	@Scripts/test-programs extended
	@exec Scripts/test long --part=optimised $(only)

# The static file must have the Swift runtime of the compiler that made its objects.
test-static test-long bench: export COFFER_TOOLCHAIN := cache

test-static: ## transcripts, databases, LDAP and three nodes with the static file
	@Scripts/test-programs extended
	@exec Scripts/test long --part=static $(only)

# A wrong PART is refused before any server is installed.
test-long: ## long loads, upgrades, packages, arm64 and sanitizers, for some hours. PART=NAME: one of its parts
	$(if $(PART),@Scripts/test long --part='$(PART)' --help > /dev/null)
	@Scripts/test-programs extended long
	@exec Scripts/test long $(if $(PART),--part='$(PART)') $(only)

simulate: ## HISTORIES (100000) clusters in virtual time, with crashes, partitions and broken disks
	@COFFER_TEST_TARGET=RaftStoreTests Scripts/toolchain swift build -c release --scratch-path .build/simulation \
		-debug-info-format none -Xswiftc -enable-testing -Xswiftc -assert-config -Xswiftc Debug --product cofferPackageTests
	@COFFER_HISTORIES=$(HISTORIES) Scripts/toolchain .build/simulation/release/cofferPackageTests.xctest \
		--testing-library swift-testing --filter SimulationTests

lint: ## layout, style and layers, without changing anything
	@Scripts/test-programs lint
	@exec Scripts/test lint

format: ## lay out the code as lint wants it
	@Scripts/test-programs lint
	@exec Scripts/test format

# The static file is linked from a build in the checkout, so one in the cache would be a second.
bench: export COFFER_BUILD_CACHE := off
bench: build ## throughput beside nginx, latency and memory of a server. VAULT=BINARY: also beside Vault
	@Scripts/test-programs extended bench
	@Benchmarks/run && Benchmarks/Credentials/run && Benchmarks/Migrate/run
	@Benchmarks/Size/run .build/release/coffer
	@Benchmarks/Counts/run .build/release/coffer $(AGAINST)
	@Benchmarks/Operator/run && Benchmarks/Operator/run --pods 10 && Benchmarks/Operator/run --namespaces 1000
	@$(if $(VAULT),Benchmarks/Vault/run .build/release/coffer "$(VAULT)" --chart docs/pictures/beside-vault.svg)
	@Benchmarks/Features/run .build/release/coffer $(if $(VAULT),"$(VAULT)")
	@Benchmarks/Plugins/run .build/release/coffer $(if $(VAULT),"$(VAULT)")
	@$(if $(AGAINST),Benchmarks/run --only cluster --against "$(abspath $(AGAINST))")
	@static=$$PWD/$$(Scripts/Release/static-program) && Benchmarks/Static/run "$$static" .build/release/coffer && \
		Benchmarks/TLS/run .build/release/coffer $(if $(VAULT),"$(VAULT)") --static "$$static" && \
		Benchmarks/run --against "$$static"
	@pytest Tests/System -m bench -q -s --bin=.build/release/coffer

fuzz: ## hostile input for SECONDS (300)
	@Scripts/test-programs extended
	@COFFER_FUZZ_SECONDS=$(SECONDS) exec Scripts/test long --part=fuzz

docs: ## the manual as a site with search, at .build/site/index.html
	@Scripts/test-programs docs
	@exec Scripts/docs

reference: ## write the generated pages of docs/reference again
	@Scripts/quick-build --product coffer
	@exec Scripts/reference .build/quick/release/coffer

release: ## all files of a release for amd64 and arm64, at .build/dist. ARCH=amd64: for one of them
	@exec Scripts/Release/release $(ARCH)

static: ## one file that runs on every Linux, at .build/static-amd64/coffer. ARCH=arm64: for arm64
	@exec Scripts/Release/static-program $(ARCH)

dynamic: ## the program for Debian 13, at .build/dynamic-amd64/coffer. ARCH=arm64: for arm64
	@exec Scripts/Release/dynamic-program $(ARCH)

package: ## a package and an archive of the program for Debian 13, at .build/package
	@program=$$(Scripts/Release/dynamic-program $(ARCH)) && exec Scripts/Release/package "$$program"

image: $(if $(ARCH),dynamic,build) ## a container image, at .build/image/coffer.tar. ARCH=arm64: at .build/image-arm64
	@exec Scripts/Release/image $(if $(ARCH),.build/dynamic-$(ARCH)/coffer .build/image-$(ARCH))

image-index: ## one image for amd64 and arm64, at .build/image-index/coffer.tar
	@$(MAKE) --no-print-directory image ARCH=amd64
	@$(MAKE) --no-print-directory image ARCH=arm64
	@exec Scripts/Release/image-index .build/image-index/coffer.tar .build/image-{amd64,arm64}/coffer.tar

publish: ## push that image and the Helm chart to REGISTRY, and sign them with COSIGN_KEY
	$(if $(IMAGE),,@Scripts/Release/publish --check && $(MAKE) --no-print-directory image-index)
	@exec Scripts/Release/publish $(or $(IMAGE),.build/image-index/coffer.tar) $(CHECKSUMS)
