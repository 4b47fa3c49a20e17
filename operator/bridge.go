package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"time"

	"github.com/alecthomas/kingpin/v2"
	promconfig "github.com/prometheus/common/config"

	"github.com/kernel-gossip/kernel-gossip/internal/input"
	"github.com/kernel-gossip/kernel-gossip/operator/pixie"
)

const bridgeCommand = "pixie-bridge"

type bridgeOptions struct {
	url, tokenFile, caFile, stateFile string
	patience                          time.Duration
}

func addBridge(app *kingpin.Application, o *bridgeOptions) {
	c := app.Command(bridgeCommand, "Read the output of `px run -o json` from standard input and send it to an operator.")
	c.Flag("url", "URL of the operator, e.g. http://localhost:8080.").Required().StringVar(&o.url)
	c.Flag("token-file", "File with the bearer token for the operator.").StringVar(&o.tokenFile)
	c.Flag("ca-file", "CA that signed the operator's certificate. Default: the system's.").StringVar(&o.caFile)
	c.Flag("state-file", "File that records delivered rows, so that they are not sent again.").StringVar(&o.stateFile)
	c.Flag("patience", "Give up if the operator can't be reached for this long; 0 retries forever.").Default("10m").DurationVar(&o.patience)
}

func runBridge(ctx context.Context, o bridgeOptions, rows io.Reader, log *slog.Logger) error {
	config := pixie.BridgeConfig{URL: o.url, StateFile: o.stateFile, Patience: o.patience, Logger: log}
	if o.tokenFile != "" {
		var err error
		if config.Token, err = input.TokenFile(o.tokenFile).Fetch(ctx); err != nil {
			return fmt.Errorf("--token-file: %w", err)
		}
	}
	client, err := promconfig.NewClientFromConfig(promconfig.HTTPClientConfig{
		TLSConfig: promconfig.TLSConfig{CAFile: o.caFile}, ProxyConfig: promconfig.ProxyConfig{ProxyFromEnvironment: true}, FollowRedirects: true, EnableHTTP2: true,
	}, bridgeCommand)
	if err != nil {
		return fmt.Errorf("--ca-file: %w", err)
	}
	client.Timeout = 30 * time.Second
	config.Client = client
	b, err := pixie.NewBridge(config)
	if err != nil {
		return err
	}
	result, err := b.Run(ctx, rows)
	log.Info("Finished sending rows", "sent", result.Sent, "skipped", result.Skipped, "invalid", result.Invalid, "refused", result.Refused)
	if err == nil && result.Invalid+result.Refused > 0 {
		err = errors.New("some rows could not be sent; see the log")
	}
	return err
}
