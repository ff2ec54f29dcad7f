// Verifies certificate chains with Go's library, and checks the certificates with zlint.
//
// Standard input has a JSON list of cases. For each one, a line of JSON with the error ("" if the chain is valid) and
// zlint's errors follows.
package main

import (
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"os"
	"time"

	zx509 "github.com/zmap/zcrypto/x509"
	"github.com/zmap/zlint/v3"
	"github.com/zmap/zlint/v3/lint"
)

type testCase struct {
	Root          string
	Intermediates string
	Leaf          string
	Name          string
	Usage         string
	Time          int64
}

type result struct {
	Error string
	Lints []string
}

var usages = map[string]x509.ExtKeyUsage{"server": x509.ExtKeyUsageServerAuth, "client": x509.ExtKeyUsageClientAuth}

func main() {
	var cases []testCase
	check(json.NewDecoder(os.Stdin).Decode(&cases))
	registry, err := lint.GlobalRegistry().Filter(
		lint.FilterOptions{IncludeSources: lint.SourceList{lint.RFC5280, lint.RFC5480, lint.RFC5891}})
	check(err)
	out := json.NewEncoder(os.Stdout)
	for _, one := range cases {
		found := result{Lints: []string{}}
		if err := verify(one); err != nil {
			found.Error = err.Error()
		}
		for _, text := range []string{one.Root, one.Intermediates, one.Leaf} {
			found.Lints = append(found.Lints, lints(text, registry)...)
		}
		check(out.Encode(found))
	}
}

func verify(one testCase) error {
	roots, intermediates := x509.NewCertPool(), x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(one.Root))
	intermediates.AppendCertsFromPEM([]byte(one.Intermediates))
	block, _ := pem.Decode([]byte(one.Leaf))
	leaf, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return err
	}
	_, err = leaf.Verify(x509.VerifyOptions{
		DNSName: one.Name, Roots: roots, Intermediates: intermediates, CurrentTime: time.Unix(one.Time, 0),
		KeyUsages: []x509.ExtKeyUsage{usages[one.Usage]}})
	return err
}

func lints(text string, registry lint.Registry) []string {
	var found []string
	for rest := []byte(text); ; {
		var block *pem.Block
		if block, rest = pem.Decode(rest); block == nil {
			return found
		}
		certificate, err := zx509.ParseCertificate(block.Bytes)
		check(err)
		for name, one := range zlint.LintCertificateEx(certificate, registry).Results {
			if one.Status >= lint.Error {
				found = append(found, name)
			}
		}
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
