// Calls that only Vault's recent SDKs have. Builds on other SDKs leave this file out.

package main

import (
	"context"

	"github.com/hashicorp/vault/sdk/logical"
	"github.com/hashicorp/vault/sdk/rotation"
)

func init() {
	askRecentSystem = func(ctx context.Context, system logical.SystemView, question string) (any, error) {
		switch question {
		case "cluster":
			return system.ClusterID(ctx)
		case "end rotation":
			return true, system.DeregisterRotationJob(ctx, &rotation.RotationJobDeregisterRequest{ReqPath: "config"})
		}
		return nil, logical.ErrUnsupportedOperation
	}
}
