package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"os"
)

type facts = map[string]any

// orders is the service's response to a report. The service makes a call hang by not responding.
type orders struct {
	// For any call.
	Crash bool   `json:"crash"`
	Fail  string `json:"fail"`

	// For "start": text that comes before the handshake, and whether to serve without multiplexing.
	Print    string `json:"print"`
	IsSingle bool   `json:"single"`

	// For "setup".
	Public  []string `json:"public"`
	Sudo    []string `json:"sudo"`
	Version string   `json:"version"`

	// For requests: an error response instead of an error.
	Refuse string `json:"refuse"`

	// For the renewal of a login.
	Groups *[]string `json:"groups"`
}

// Without a proxy, whatever the environment says.
var client = http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 16}}

func report(call string, details facts) (given orders, err error) {
	url := os.Getenv("PUPPET_SERVICE")
	if url == "" {
		return given, nil
	}
	details["call"], details["pid"] = call, os.Getpid()
	body, err := json.Marshal(details)
	if err != nil {
		return given, err
	}
	response, err := client.Post(url, "application/json", bytes.NewReader(body))
	if err != nil {
		return given, err
	}
	defer response.Body.Close()
	if err := json.NewDecoder(response.Body).Decode(&given); err != nil {
		return given, err
	}
	if given.Crash {
		panic("the puppet crashes")
	}
	if given.Fail != "" {
		return given, errors.New(given.Fail)
	}
	return given, nil
}
