// A secrets engine for the tests. It stores a text at each path.
package main

import (
	"context"
	"log"

	"github.com/hashicorp/vault/sdk/framework"
	"github.com/hashicorp/vault/sdk/logical"
	"github.com/hashicorp/vault/sdk/plugin"
)

func write(ctx context.Context, request *logical.Request, data *framework.FieldData) (*logical.Response, error) {
	return nil, request.Storage.Put(ctx, &logical.StorageEntry{Key: request.Path, Value: []byte(data.Get("text").(string))})
}

func read(ctx context.Context, request *logical.Request, _ *framework.FieldData) (*logical.Response, error) {
	entry, err := request.Storage.Get(ctx, request.Path)
	if entry == nil {
		return nil, err
	}
	return &logical.Response{Data: map[string]any{"text": string(entry.Value)}}, nil
}

func factory(ctx context.Context, config *logical.BackendConfig) (logical.Backend, error) {
	backend := &framework.Backend{
		BackendType: logical.TypeLogical,
		Paths: []*framework.Path{{
			Pattern: ".+",
			Fields:  map[string]*framework.FieldSchema{"text": {Type: framework.TypeString}},
			Callbacks: map[logical.Operation]framework.OperationFunc{
				logical.UpdateOperation: write,
				logical.ReadOperation:   read,
			},
		}},
	}
	return backend, backend.Setup(ctx, config)
}

func main() {
	if err := plugin.ServeMultiplex(&plugin.ServeOpts{BackendFactoryFunc: factory}); err != nil {
		log.Fatal(err)
	}
}
