package main

import (
	"context"
	"crypto/rand"
	"maps"

	dbplugin "github.com/hashicorp/vault/sdk/database/dbplugin/v5"
)

// database takes the service as its database, and sends its own login with each report.
type database struct{ config facts }

func serveDatabase() {
	dbplugin.ServeMultiplex(func() (any, error) { return &database{}, nil })
}

func (d *database) send(call string, details facts) error {
	details["login"] = []any{d.config["username"], d.config["password"]}
	_, err := report(call, details)
	return err
}

func (d *database) Type() (string, error) { return "puppet", nil }
func (d *database) Close() error          { return d.send("close", facts{}) }

func (d *database) Initialize(_ context.Context, r dbplugin.InitializeRequest) (dbplugin.InitializeResponse, error) {
	d.config = r.Config
	stored := facts{"flavour": "default"}
	maps.Copy(stored, r.Config)
	return dbplugin.InitializeResponse{Config: stored}, d.send("connect", facts{"config": r.Config, "verify": r.VerifyConnection})
}

func (d *database) NewUser(_ context.Context, r dbplugin.NewUserRequest) (dbplugin.NewUserResponse, error) {
	name := r.UsernameConfig.RoleName + "-" + rand.Text()
	return dbplugin.NewUserResponse{Username: name}, d.send("create user", facts{
		"name": name, "password": r.Password, "expires": r.Expiration.Unix(), "display_name": r.UsernameConfig.DisplayName,
		"statements": r.Statements.Commands, "rollback_statements": r.RollbackStatements.Commands,
	})
}

func (d *database) UpdateUser(_ context.Context, r dbplugin.UpdateUserRequest) (none dbplugin.UpdateUserResponse, _ error) {
	if change := r.Password; change != nil {
		return none, d.send("set password", facts{
			"name": r.Username, "password": change.NewPassword, "statements": change.Statements.Commands,
		})
	}
	return none, d.send("set expiry", facts{
		"name": r.Username, "expires": r.Expiration.NewExpiration.Unix(), "statements": r.Expiration.Statements.Commands,
	})
}

func (d *database) DeleteUser(_ context.Context, r dbplugin.DeleteUserRequest) (dbplugin.DeleteUserResponse, error) {
	return dbplugin.DeleteUserResponse{}, d.send("delete user", facts{"name": r.Username, "statements": r.Statements.Commands})
}
