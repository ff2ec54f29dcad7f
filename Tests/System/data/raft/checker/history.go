package main

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"time"

	"github.com/anishathalye/porcupine"
)

// A history is what all clients did with one object.
type history struct {
	Model      string
	Operations []operation
}

// An operation is a request with its response.
type operation struct {
	Kind    string
	Outcome outcome
	// Call and Return are the times of the request and the response, on one clock for all clients.
	Call, Return int64

	// Uses limits a new credential. 0 is no limit.
	Uses int
	// CAS is the version that a write expects, if it expects one.
	CAS *int
	// Version is the version that a read or a destruction names. For a read, 0 is the latest.
	Version int
	// Value is what a write sends or a read returns.
	Value int
	// Reported is the version that the response names.
	Reported int
}

type outcome string

const (
	succeeded outcome = "ok"
	// The server said that the object is not valid or not there, or that it has another version.
	refused outcome = "refused"
	// After a timeout, a broken connection or a status of 500 or more, the request may take effect at any time or never.
	unknown outcome = "unknown"
)

// A model says how an object behaves if it gets one request at a time.
type model struct {
	initial any
	// The steps by the kind of operation.
	steps map[string]step
}

// A step returns whether the operation can have its outcome in this state, and the state after it. With an unknown
// outcome, only the state counts.
type step func(state any, op operation) (bool, any)

var models = map[string]model{
	"kv":        kvModel,
	"token":     tokenModel,
	"secret-id": secretIDModel,
	"wrapping":  wrappingModel,
}

func (h history) check(timeout time.Duration) (porcupine.CheckResult, error) {
	model, found := models[h.Model]
	if !found {
		return "", fmt.Errorf("%q is not a valid model", h.Model)
	}
	if len(h.Operations) == 0 {
		return "", errors.New("there are no operations")
	}
	operations := make([]porcupine.Operation, len(h.Operations))
	for index, op := range h.Operations {
		switch {
		case model.steps[op.Kind] == nil:
			return "", fmt.Errorf("%q is not a valid operation of %s", op.Kind, h.Model)
		case op.Outcome == unknown:
			// An operation that never returns can come after all others, which is the same as never happening.
			op.Return = math.MaxInt64
		case op.Outcome != succeeded && op.Outcome != refused:
			return "", fmt.Errorf("%q is not a valid outcome", op.Outcome)
		case op.Return < op.Call:
			return "", fmt.Errorf("operation %d returns before its call", index)
		}
		operations[index] = porcupine.Operation{Input: op, Call: op.Call, Return: op.Return}
	}
	return porcupine.CheckOperationsTimeout(model.forPorcupine(), operations, timeout), nil
}

func (m model) forPorcupine() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return m.initial },
		Step: func(state, input, _ any) (bool, any) {
			op := input.(operation)
			isLegal, next := m.steps[op.Kind](state, op)
			return isLegal || op.Outcome == unknown, next
		},
		Equal: reflect.DeepEqual,
	}
}
