package operator

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"path/filepath"
	"time"

	"github.com/prometheus/exporter-toolkit/web"
	"go.yaml.in/yaml/v2"

	"github.com/kernel-gossip/kernel-gossip/internal/input"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
	"github.com/kernel-gossip/kernel-gossip/operator/pixie"
)

// connectionAge is the maximum age of a connection, so that new replicas get a share of the load.
const connectionAge = time.Hour

type connectedAt struct{}

// serveOTLP serves OTLP over gRPC. The returned function stops the server after the requests in
// progress have finished.
func serveOTLP(ctx context.Context, address, webConfig string, guard *intake.Guard, handler http.Handler, log *slog.Logger) (func(), error) {
	conf, err := otlpTLS(webConfig, guard.Closed())
	if err != nil {
		return nil, err
	}

	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("listening for OTLP: %w", err)
	}

	server := &http.Server{
		Handler: closeOldConnections(guardOTLP(guard, handler)),
		ConnContext: func(ctx context.Context, _ net.Conn) context.Context {
			return context.WithValue(ctx, connectedAt{}, time.Now())
		},
		TLSConfig:         conf,
		Protocols:         new(http.Protocols),
		ReadHeaderTimeout: 5 * time.Second,
		WriteTimeout:      30 * time.Second,
		IdleTimeout:       15 * time.Minute,
		MaxHeaderBytes:    16 << 10,
		ErrorLog:          slog.NewLogLogger(log.Handler(), slog.LevelDebug),
	}

	intake.LimitConnections(server)
	server.Protocols.SetHTTP2(true)
	server.Protocols.SetUnencryptedHTTP2(true)
	serve := server.Serve
	if conf != nil {
		serve = func(l net.Listener) error { return server.ServeTLS(l, "", "") }
	}

	log.Info("Listening for OTLP over gRPC", "address", listener.Addr(), "tls", conf != nil, "token", guard.Closed())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if err := serve(listener); !errors.Is(err, http.ErrServerClosed) {
			log.Error("OTLP server stopped", "err", err)
		}
	}()

	return func() {
		closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdown)
		defer cancel()
		if err := server.Shutdown(closing); err != nil {
			_ = server.Close()
		}
		<-ended
	}, nil
}

func guardOTLP(guard *intake.Guard, next http.Handler) http.Handler {
	return guard.Reports(pixie.MaxMessageBytes, next)
}

// closeOldConnections closes a connection after the response if it is older than connectionAge.
func closeOldConnections(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if at, ok := r.Context().Value(connectedAt{}).(time.Time); ok && time.Since(at) > connectionAge {
			w.Header().Set("Connection", "close")
		}
		next.ServeHTTP(w, r)
	})
}

// otlpTLS reads the TLS settings from exporter-toolkit's web configuration file. It returns nil if
// TLS is not configured. The TLS certificate is read again at each handshake.
func otlpTLS(path string, requiresToken bool) (*tls.Config, error) {
	if path == "" {
		return nil, nil
	}

	content, err := input.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("reading --web.config.file for OTLP: %w", err)
	}

	config := web.Config{TLSConfig: web.TLSConfig{MinVersion: tls.VersionTLS12, MaxVersion: tls.VersionTLS13}}
	if err := yaml.UnmarshalStrict(content, &config); err != nil {
		return nil, fmt.Errorf("reading --web.config.file %s for OTLP: %w", path, err)
	}
	if len(config.Users) > 0 && !requiresToken {
		return nil, errors.New("basic_auth_users in --web.config.file does not protect OTLP; set --web.bearer-token-file, or omit --otlp.listen-address")
	}

	config.TLSConfig.SetDirectory(filepath.Dir(path))
	if !config.TLSConfig.IsEnabled() {
		return nil, nil
	}

	conf, err := web.ConfigToTLSConfig(&config.TLSConfig)
	if err != nil {
		return nil, fmt.Errorf("tls_server_config of %s: %w", path, err)
	}

	return conf, nil
}
