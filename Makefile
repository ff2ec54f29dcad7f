# What people do with this tree. `make` alone lists it.

SHELL := /bin/bash
FILTER ?=
SECONDS ?= 300
HISTORIES ?= 100000
ARCH ?=

.PHONY: help run build test test-long simulate lint format bench fuzz release package image set-up

help: ## this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-9s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	@echo
	@echo '  make test FILTER=KVEngineTests   unit tests whose names match'
	@echo '  make test FILTER=kv2/            transcripts whose paths hold that text (with a slash in it)'
	@echo '  make run COFFER_PORT=8300 COFFER_FOLDER=/somewhere'

run: build ## a durable node on this machine, in ./.coffer
	@exec Scripts/run-node

build: set-up ## the program, optimised and with the Swift runtime inside, at .build/release/coffer
	@swift build -c release --static-swift-stdlib --product coffer

test: ## everything that a change must pass
	@FILTER='$(FILTER)' exec Scripts/test

test-long: build ## crashes, fuzzing, a second compilation and arm64, for some hours
	@Scripts/system-packages tests
	@Tests/System/server/waiting/run --measure
	@Tests/System/data/crash/run --rounds 2000
	@Tests/System/data/raft/run --rounds 200
	@Tests/System/engines/database/crashes
	@Tests/System/engines/accounts/run --accounts 1000
	@Tests/System/engines/accounts/clients --aws-rotation
	@Tests/System/browser/interface/run --long
	@Tests/System/data/migrate/fuzz --seconds 600
	@Tests/System/security/fuzz/run 1800
	@Tests/System/release/package/fresh --bin .build/release/coffer
	@$(MAKE) --no-print-directory image ARCH=arm64
	@Tests/System/release/image/arm64
	@Tests/System/release/package/rebuild

simulate: set-up ## HISTORIES (100000) clusters in virtual time, with crashes and partitions
	@COFFER_HISTORIES=$(HISTORIES) swift test --filter SimulationTests

lint: set-up ## layout and style, without changing anything
	@exec Scripts/lint

format: set-up ## lay out the code as lint wants it
	@swift format -i -r --parallel Sources Tests Package.swift

bench: ## throughput beside nginx, latency and memory of a server as users start it
	@Benchmarks/run && Benchmarks/Credentials/run && Benchmarks/Migrate/run && Benchmarks/Operator/run && Tests/System/browser/interface/run --measure

fuzz: build ## hostile input for SECONDS (300)
	@exec Tests/System/security/fuzz/run $(SECONDS)

release: set-up ## the program without symbols, at .build/static/coffer. ARCH=arm64: at .build/static-arm64/coffer
	@exec Scripts/release $(ARCH)

package: release ## a package for Debian 13 and an archive, at .build/package
	@exec Scripts/package $(if $(ARCH),.build/static-$(ARCH)/coffer)

image: $(if $(ARCH),release,build) ## a container image, at .build/image/coffer.tar. ARCH=arm64: at .build/image-arm64
	@exec Scripts/image $(if $(ARCH),.build/static-$(ARCH)/coffer .build/image-$(ARCH))

set-up:
	@Scripts/system-packages
