// Renders the templates of the files given as arguments, one a line, with Go's own engine, and writes what it printed
// to FILE.json, one case a line. Templates of files whose names begin with "sprig" can use Sprig.
//
//	go mod init record && go mod tidy && go run record.go language.txt
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"text/template"
	"unicode/utf8"

	"github.com/Masterminds/sprig/v3"
)

type result struct {
	Template string `json:"template"`
	Output   string `json:"output"`
	Bytes    []byte `json:"bytes,omitempty"` // the output if it is not UTF-8
	Error    string `json:"error,omitempty"`
}

func render(text string, functions template.FuncMap, document []byte) (out result) {
	out.Template = text
	defer func() {
		if reason := recover(); reason != nil {
			out.Error = fmt.Sprint("panic: ", reason)
		}
	}()
	decoder := json.NewDecoder(bytes.NewReader(document))
	decoder.UseNumber()
	var data any
	if err := decoder.Decode(&data); err != nil {
		panic(err)
	}
	parsed, err := template.New("t").Funcs(functions).Parse(text)
	var written bytes.Buffer
	if err == nil {
		err = parsed.Execute(&written, data)
	}
	if err != nil {
		out.Error = err.Error()
	}
	if utf8.Valid(written.Bytes()) {
		out.Output = written.String()
	} else {
		out.Bytes = written.Bytes()
	}
	return out
}

func main() {
	document, err := os.ReadFile("data.json")
	if err != nil {
		panic(err)
	}
	for _, path := range os.Args[1:] {
		source, err := os.ReadFile(path)
		if err != nil {
			panic(err)
		}
		functions := template.FuncMap{}
		if strings.HasPrefix(filepath.Base(path), "sprig") {
			functions = sprig.TxtFuncMap()
		}
		var lines bytes.Buffer
		encoder := json.NewEncoder(&lines)
		encoder.SetEscapeHTML(false)
		for _, text := range strings.Split(strings.TrimSuffix(string(source), "\n"), "\n") {
			if err := encoder.Encode(render(text, functions, document)); err != nil {
				panic(err)
			}
		}
		if err := os.WriteFile(strings.TrimSuffix(path, ".txt")+".json", lines.Bytes(), 0o644); err != nil {
			panic(err)
		}
	}
}
