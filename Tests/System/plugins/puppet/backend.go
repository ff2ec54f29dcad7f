package main

import (
	"context"
	"os"
	"slices"
	"strings"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/vault/sdk/logical"
)

// backend does without the SDK's framework, which would filter what the host sends and what the plugin returns.
type backend struct {
	config *logical.BackendConfig
	given  orders
}

func newBackend(_ context.Context, config *logical.BackendConfig) (logical.Backend, error) {
	given, err := report("setup", facts{"uuid": config.BackendUUID, "options": config.Config})
	return &backend{config, given}, err
}

func (b *backend) Setup(context.Context, *logical.BackendConfig) error { return nil }
func (b *backend) InvalidateKey(context.Context, string)               {}
func (b *backend) Logger() hclog.Logger                                { return b.config.Logger }
func (b *backend) System() logical.SystemView                          { return b.config.System }
func (b *backend) Cleanup(context.Context)                             { report("cleanup", facts{}) }

func (b *backend) Type() logical.BackendType {
	if slices.Contains(os.Args[1:], "auth") {
		return logical.TypeCredential
	}
	return logical.TypeLogical
}

func (b *backend) PluginVersion() logical.PluginVersion {
	return logical.PluginVersion{Version: b.given.Version}
}

func (b *backend) SpecialPaths() *logical.Paths {
	return &logical.Paths{Unauthenticated: append(b.given.Public, "login"), Root: b.given.Sudo}
}

func (b *backend) Initialize(ctx context.Context, request *logical.InitializationRequest) error {
	failure := request.Storage.Put(ctx, &logical.StorageEntry{Key: "initialized", Value: []byte("yes")})
	_, err := report("initialize", facts{"storage_error": textOf(failure)})
	return err
}

func (b *backend) HandleExistenceCheck(ctx context.Context, request *logical.Request) (bool, bool, error) {
	if _, err := report("exists", describe(request)); err != nil || !strings.HasPrefix(request.Path, "entries/") {
		return false, false, err
	}
	entry, err := request.Storage.Get(ctx, request.Path)
	return true, entry != nil, err
}

func (b *backend) HandleRequest(ctx context.Context, request *logical.Request) (*logical.Response, error) {
	given, err := report(string(request.Operation), describe(request))
	if err != nil {
		return nil, err
	}
	if given.Refuse != "" {
		return logical.ErrorResponse("%s", given.Refuse), nil
	}
	switch request.Operation {
	case logical.RenewOperation:
		return renew(request, given), nil
	case logical.RevokeOperation, logical.RollbackOperation:
		return nil, nil
	case logical.HelpOperation:
		return logical.HelpResponse("The puppet does as it is told.", nil, nil), nil
	case logical.ResolveRoleOperation, logical.AliasLookaheadOperation:
		return nil, logical.ErrUnsupportedOperation
	}
	name, _, _ := strings.Cut(request.Path, "/")
	if route := routes[name]; route != nil {
		return route(ctx, b, request)
	}
	return &logical.Response{Data: facts{"pid": os.Getpid(), "uuid": b.config.BackendUUID}}, nil
}

func describe(request *logical.Request) facts {
	details := facts{
		"operation": request.Operation, "path": request.Path, "data": request.Data, "headers": request.Headers,
		"token": request.ClientToken, "display_name": request.DisplayName, "entity_id": request.EntityID,
		"mount_point": request.MountPoint, "mount_type": request.MountType, "mount_accessor": request.MountAccessor,
		"secret": request.Secret, "auth": request.Auth,
	}
	if request.Connection != nil {
		details["address"] = request.Connection.RemoteAddr
	}
	if request.Secret != nil {
		details["increment"], details["issued"] = request.Secret.Increment.Seconds(), request.Secret.IssueTime.Unix()
	}
	if request.Auth != nil {
		details["issued"] = request.Auth.IssueTime.Unix()
	}
	return details
}

// renew grants whatever is asked for, so that only the host limits it.
func renew(request *logical.Request, given orders) *logical.Response {
	if secret := request.Secret; secret != nil {
		secret.InternalData["was_renewed"] = true
		return &logical.Response{Secret: secret}
	}
	if request.Auth != nil && given.Groups != nil {
		request.Auth.GroupAliases = nil
		for _, name := range *given.Groups {
			request.Auth.GroupAliases = append(request.Auth.GroupAliases, &logical.Alias{Name: name})
		}
	}
	return &logical.Response{Auth: request.Auth}
}
