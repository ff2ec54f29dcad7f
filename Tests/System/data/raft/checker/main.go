// The checker decides with Porcupine whether histories are linearizable.
//
// It reads a JSON array of histories from standard input, and prints an array with one verdict for each: "legal",
// "illegal" or "undecided". Each history concerns one object, such as a secret or a token. That keeps the search small,
// and loses nothing: a system is linearizable exactly if each of its objects is.
//
// The exit status is 0 if all histories are legal, 1 if one is illegal or undecided, and 2 if the input is not valid.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

var verdictNames = map[porcupine.CheckResult]string{
	porcupine.Ok:      "legal",
	porcupine.Illegal: "illegal",
	porcupine.Unknown: "undecided",
}

func main() {
	timeout := flag.Duration("timeout", time.Minute, "how long to search before a history is undecided")
	flag.Parse()
	verdicts, err := check(os.Stdin, *timeout)
	if err == nil {
		err = json.NewEncoder(os.Stdout).Encode(verdicts)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	for _, verdict := range verdicts {
		if verdict != verdictNames[porcupine.Ok] {
			os.Exit(1)
		}
	}
}

func check(input io.Reader, timeout time.Duration) ([]string, error) {
	var histories []history
	decoder := json.NewDecoder(input)
	// A misspelled field would count as zero, and the model would check something else than the test means.
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&histories); err != nil {
		return nil, err
	}
	if len(histories) == 0 {
		return nil, errors.New("there are no histories")
	}
	verdicts := make([]string, len(histories))
	for index, history := range histories {
		result, err := history.check(timeout)
		if err != nil {
			return nil, fmt.Errorf("history %d: %w", index, err)
		}
		verdicts[index] = verdictNames[result]
	}
	return verdicts, nil
}
