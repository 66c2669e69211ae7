package kafka

import (
	"fmt"
	"slices"

	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/internal/kafka/record"
)

// bootstrapFile has the first metadata records of a cluster: feature levels and
// SCRAM credentials. Kafka's format command writes it into every log directory
// (BootstrapDirectory). It is used only while the metadata log is empty.
const bootstrapFile = "bootstrap.checkpoint"

// readBootstrap reads the bootstrap records of a volume, if the file is among its
// entries. Then it calls done, possibly before it returns.
func (b *Broker) readBootstrap(v *volume, entries []engine.DirEntry, done func(error)) {
	if !slices.ContainsFunc(entries, func(e engine.DirEntry) bool { return e.Name == bootstrapFile && !e.Dir }) {
		done(nil)
		return
	}
	b.files.read(v.id, bootstrapFile, func(data []byte, err error) {
		if err == nil {
			b.bootstrap, err = parseBootstrap(data)
		}
		if err != nil {
			err = fmt.Errorf("%s: %w", bootstrapFile, err)
		}
		done(err)
	})
}

// parseBootstrap returns the encoded records of a metadata snapshot.
func parseBootstrap(data []byte) (values [][]byte, err error) {
	for rest := data; len(rest) > 0; {
		batch, after, err := record.Next(rest)
		if err == nil {
			err = batch.Check()
		}
		if err == nil {
			err = image.EachRecord(batch, func(_ image.Record, value []byte, _ int64) error {
				values = append(values, slices.Clone(value))
				return nil
			})
		}
		if err != nil {
			return nil, fmt.Errorf("at position %d: %w", len(data)-len(rest), err)
		}
		rest = after
	}
	return values, nil
}

// setupRecords returns the records of Config.Setup.
func (b *Broker) setupRecords() []image.Record {
	return b.cfg.Setup.Records(func(random []byte) {
		if b.secrets != nil {
			b.secrets.Secret(random)
		} else {
			b.h.Stream("setup").Fill(random)
		}
	})
}
