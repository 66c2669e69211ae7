package main

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"trial/host/serve"
	"trial/internal/cli"
)

func newWait() *cobra.Command {
	var timeout time.Duration
	var onlyTLS bool
	cmd := &cobra.Command{
		Use:   "wait [ADDRESS...]",
		Short: "Wait until brokers are ready",
		Long: `wait returns as soon as a broker responds at each address (default: ` + defaultAddress + `).
A broker of simrun serve responds only once its topics, users, ACLs and quotas
exist. wait needs no password and no certificate, whatever the listener
requires. The exit status is 1 after the timeout, so it works as a health check.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			addrs, err := waitAddresses(args)
			if err != nil {
				return err
			}
			if timeout <= 0 {
				return usagef("--timeout %v: write a time above 0, as in 30s", timeout)
			}
			signaled, stop := cli.Interruptible(cmd)
			defer stop()
			ctx, cancel := context.WithTimeout(signaled, timeout)
			defer cancel()
			for _, addr := range addrs {
				if err := serve.Await(ctx, addr, onlyTLS); signaled.Err() != nil {
					return cli.ErrInterrupted
				} else if err != nil {
					return fmt.Errorf("%s is not ready after %v: %w", addr, timeout, err)
				}
			}
			return nil
		},
	}
	cmd.Flags().DurationVar(&timeout, "timeout", time.Minute, "time limit for all addresses")
	cmd.Flags().BoolVar(&onlyTLS, "tls", false, "use only TLS; otherwise a listener with TLS logs an attempt without it")
	return cmd
}

// waitAddresses reads addresses in the forms of bootstrap.servers and of listeners.
func waitAddresses(args []string) (addrs []string, err error) {
	if len(args) == 0 {
		return []string{defaultAddress}, nil
	}
	for text := range strings.SplitSeq(strings.Join(args, ","), ",") {
		addr := strings.TrimSpace(text)
		if _, rest, ok := strings.Cut(addr, "://"); ok {
			addr = rest
		}
		_, port, _ := net.SplitHostPort(addr) // empty after an error
		if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
			return nil, usagef("address %q: write host:port, as in %s", text, defaultAddress)
		}
		addrs = append(addrs, addr)
	}
	return addrs, nil
}
