package main

// A credential is a token, a SecretID or a wrapping token. It is valid from its creation until its revocation or its
// last use, and must not expire during the history.
type credential struct {
	isValid bool
	// 0 is no limit.
	usesLeft int
}

var tokenModel = model{
	initial: credential{},
	steps: map[string]step{
		"create":          create,
		"lookup-self":     use,
		"sign":            use,
		"write":           use,
		"revoke":          revoke,
		"revoke-accessor": revoke,
	},
}

var secretIDModel = model{
	initial: credential{},
	steps: map[string]step{
		"create":           create,
		"login":            use,
		"lookup":           lookUp,
		"destroy":          revoke,
		"destroy-accessor": revoke,
	},
}

var wrappingModel = model{
	initial: credential{},
	steps:   map[string]step{"create": wrap, "unwrap": use, "lookup": lookUp, "revoke-accessor": revoke},
}

func create(_ any, op operation) (bool, any) {
	return op.Outcome == succeeded, credential{isValid: true, usesLeft: op.Uses}
}

func wrap(state any, op operation) (bool, any) {
	op.Uses = 1
	return create(state, op)
}

func lookUp(state any, op operation) (bool, any) {
	return (op.Outcome == succeeded) == state.(credential).isValid, state
}

func use(state any, op operation) (bool, any) {
	isLegal, _ := lookUp(state, op)
	after := state.(credential)
	if after.usesLeft > 0 {
		after.usesLeft--
		after.isValid = after.usesLeft > 0
	}
	return isLegal, after
}

// A revocation may succeed for a credential that is already gone, but must not be refused for a valid one.
func revoke(state any, op operation) (bool, any) {
	return op.Outcome == succeeded || !state.(credential).isValid, credential{}
}
