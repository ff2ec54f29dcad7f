package main

// A secret of KV v2 is its versions, from version 1 on. The mount must keep all of them. Porcupine goes back to earlier
// states, so a step copies a secret before it changes it.
type secret []version

type version struct {
	value       int
	isDestroyed bool
}

var kvModel = model{
	initial: secret{},
	steps:   map[string]step{"write": write, "check-and-set": write, "read": read, "destroy": destroy},
}

func write(state any, op operation) (bool, any) {
	before := state.(secret)
	if op.CAS != nil && *op.CAS != len(before) {
		return op.Outcome == refused, before
	}
	after := append(before.copy(), version{value: op.Value})
	return op.Outcome == succeeded && op.Reported == len(after), after
}

// The refusal of a destroyed version names that version. The refusal of one that was never written names none.
func read(state any, op operation) (bool, any) {
	versions, number := state.(secret), op.Version
	if number == 0 {
		number = len(versions)
	}
	switch {
	case !versions.has(number):
		return op.Outcome == refused && op.Reported == 0, state
	case versions[number-1].isDestroyed:
		return op.Outcome == refused && op.Reported == number, state
	default:
		return op.Outcome == succeeded && op.Reported == number && op.Value == versions[number-1].value, state
	}
}

// Destroying a version that was never written succeeds, and does not concern a later write.
func destroy(state any, op operation) (bool, any) {
	after := state.(secret).copy()
	if after.has(op.Version) {
		after[op.Version-1] = version{isDestroyed: true}
	}
	return op.Outcome == succeeded, after
}

func (s secret) has(number int) bool {
	return 1 <= number && number <= len(s)
}

func (s secret) copy() secret {
	return append(secret{}, s...)
}
