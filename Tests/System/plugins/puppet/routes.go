package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"os"
	"strings"
	"time"

	"github.com/hashicorp/vault/sdk/helper/errutil"
	"github.com/hashicorp/vault/sdk/logical"
)

type route func(context.Context, *backend, *logical.Request) (*logical.Response, error)

// By the first part of the path. All other paths return the process's ID and the mount's UUID.
var routes = map[string]route{
	"respond":     withFields(respond),
	"login":       withFields(respond),
	"credentials": withFields(issue),
	"entries":     entries,
	"storage":     withFields(useStorage),
	"later":       storeLater,
	"system":      withFields(askSystem),
	"flood":       flood,
	"large":       withFields(large),
	"attempt":     withFields(makeAttempt),
}

// call is a request whose data is decoded.
type call[Fields any] struct {
	*logical.Request
	ctx    context.Context
	system logical.SystemView
	fields Fields
}

func withFields[Fields any](handle func(call[Fields]) (*logical.Response, error)) route {
	return func(ctx context.Context, b *backend, request *logical.Request) (*logical.Response, error) {
		decoded := call[Fields]{Request: request, ctx: ctx, system: b.System()}
		text, err := json.Marshal(request.Data)
		if err == nil {
			err = json.Unmarshal(text, &decoded.fields)
		}
		if err != nil {
			return nil, err
		}
		return handle(decoded)
	}
}

const failure = "the puppet fails"

var errorsByName = map[string]error{
	"plain":                 errors.New(failure),
	"internal":              errutil.InternalError{Err: failure},
	"status 418":            logical.CodedError(418, failure),
	"bad request":           &logical.StatusBadRequest{Err: failure},
	"invalid request":       logical.ErrInvalidRequest,
	"permission denied":     logical.ErrPermissionDenied,
	"unsupported operation": logical.ErrUnsupportedOperation,
	"unsupported path":      logical.ErrUnsupportedPath,
}

// respond returns the response of the request's data, which has the SDK's own JSON form, and an error by its name.
func respond(c call[struct {
	Response *logical.Response
	Error    string
}]) (*logical.Response, error) {
	return c.fields.Response, errorsByName[c.fields.Error]
}

// issue makes a credential at the service, and returns it with a lease.
func issue(c call[struct {
	TTL     time.Duration
	MaxTTL  time.Duration `json:"max_ttl"`
	IsFixed bool          `json:"fixed"`
}]) (*logical.Response, error) {
	password := rand.Text()
	if _, err := report("issue", facts{"path": c.Path, "password": password}); err != nil {
		return nil, err
	}
	lease := logical.LeaseOptions{
		TTL: c.fields.TTL * time.Second, MaxTTL: c.fields.MaxTTL * time.Second, Renewable: !c.fields.IsFixed,
	}
	secret := &logical.Secret{LeaseOptions: lease, InternalData: facts{"account": "internal to the puppet"}}
	return &logical.Response{Secret: secret, Data: facts{"password": password}}, nil
}

// entries keeps the data of requests under their paths.
func entries(ctx context.Context, _ *backend, request *logical.Request) (*logical.Response, error) {
	switch request.Operation {
	case logical.ReadOperation:
		entry, err := request.Storage.Get(ctx, request.Path)
		if entry == nil {
			return nil, err
		}
		response := &logical.Response{}
		return response, entry.DecodeJSON(&response.Data)
	case logical.ListOperation:
		keys, err := request.Storage.List(ctx, request.Path)
		return logical.ListResponse(keys), err
	case logical.DeleteOperation:
		return nil, request.Storage.Delete(ctx, request.Path)
	}
	entry, err := logical.StorageEntryJSON(request.Path, request.Data)
	if err != nil {
		return nil, err
	}
	return nil, request.Storage.Put(ctx, entry)
}

// useStorage gets, puts or deletes any key. "zeros" is a number of bytes to append to the value.
func useStorage(c call[struct {
	Get, Put, Delete string
	Value            []byte
	Zeros            int
}]) (*logical.Response, error) {
	switch {
	case c.fields.Put != "":
		value := append(c.fields.Value, make([]byte, c.fields.Zeros)...)
		return nil, c.Storage.Put(c.ctx, &logical.StorageEntry{Key: c.fields.Put, Value: value})
	case c.fields.Delete != "":
		return nil, c.Storage.Delete(c.ctx, c.fields.Delete)
	}
	entry, err := c.Storage.Get(c.ctx, c.fields.Get)
	if entry == nil {
		return nil, err
	}
	return &logical.Response{Data: facts{"key": entry.Key, "value": append([]byte{}, entry.Value...)}}, nil
}

// storeLater writes entries/later as a plugin's own timer would, once the service has responded to "timer".
func storeLater(_ context.Context, b *backend, _ *logical.Request) (*logical.Response, error) {
	go func() {
		report("timer", facts{})
		entry := &logical.StorageEntry{Key: "entries/later", Value: []byte(`{"by": "timer"}`)}
		report("stored", facts{"error": textOf(b.config.StorageView.Put(context.Background(), entry))})
	}()
	return nil, nil
}

// askSystem calls the system view, and returns the result as "value".
func askSystem(c call[struct{ Question, About string }]) (*logical.Response, error) {
	var value any
	var err error
	switch c.fields.Question {
	case "ttls":
		value = []float64{c.system.DefaultLeaseTTL().Seconds(), c.system.MaxLeaseTTL().Seconds()}
	case "flags":
		value = []bool{c.system.Tainted(), c.system.CachingDisabled(), c.system.MlockEnabled(), c.system.LocalMount()}
	case "replication":
		value = c.system.ReplicationState()
	case "environment":
		value, err = c.system.PluginEnv(c.ctx)
	case "entity":
		value, err = c.system.EntityInfo(c.fields.About)
	case "groups":
		value, err = c.system.GroupsForEntity(c.fields.About)
	case "password":
		value, err = c.system.GeneratePasswordFromPolicy(c.ctx, c.fields.About)
	case "wrap":
		value, err = c.system.ResponseWrapData(c.ctx, facts{"a": "b"}, time.Minute, false)
	default:
		value, err = askRecentSystem(c.ctx, c.system, c.fields.Question)
	}
	if err != nil {
		return nil, err
	}
	return &logical.Response{Data: facts{"value": value}}, nil
}

// recent.go replaces it.
var askRecentSystem = func(context.Context, logical.SystemView, string) (any, error) {
	return nil, logical.ErrUnsupportedOperation
}

// flood writes a megabyte to each output, which is more than pipes and the windows of HTTP/2 hold.
func flood(context.Context, *backend, *logical.Request) (*logical.Response, error) {
	text := strings.Repeat(strings.Repeat("~", 4095)+"\n", 256)
	for _, output := range []*os.File{os.Stdout, os.Stderr, firstStdout, firstStderr} {
		if _, err := output.WriteString(text); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

func large(c call[struct{ Bytes int }]) (*logical.Response, error) {
	return &logical.Response{Warnings: []string{strings.Repeat("~", c.fields.Bytes)}}, nil
}

// makeAttempt also reports the outcome, because the host may be stopped meanwhile.
func makeAttempt(c call[attempt]) (*logical.Response, error) {
	outcome := textOf(c.fields.run())
	_, err := report("attempted", facts{"outcome": outcome})
	return &logical.Response{Data: facts{"outcome": outcome}}, err
}
