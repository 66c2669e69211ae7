package main

import (
	"io"
	"log/slog"

	"github.com/spf13/pflag"

	"trial/cmd/simrun/internal/control"
)

// announcer reports that a cluster is ready.
type announcer struct {
	json bool
	file control.ReadyFile
}

func (a *announcer) register(f *pflag.FlagSet) {
	f.BoolVar(&a.json, "json", false, "when the cluster is ready, print its addresses as one line of JSON")
	f.StringVar(&a.file.Path, "ready-file", "", "`file` that exists while the cluster is ready, with its addresses as JSON")
}

// publish writes the file and the line on standard output.
func (a *announcer) publish(out io.Writer, log *slog.Logger, addrs control.Addresses) error {
	if err := a.file.Publish(addrs); err != nil {
		return err
	}
	for _, l := range addrs.Listeners {
		if len(addrs.Listeners) > 1 || l.Protocol != "PLAINTEXT" {
			log.Info("listener "+l.Name, "protocol", l.Protocol, "addresses", l.BootstrapServers)
		}
	}
	if addrs.CA != "" {
		log.Info("clients trust " + addrs.CA + "; Kafka's tools take " + addrs.ClientProperties)
	}
	line := addrs.Line()
	if !a.json {
		line = []byte("serving " + addrs.BootstrapServers + "\n")
	}
	_, _ = out.Write(line) // the brokers serve also if nobody reads the output
	return nil
}
