package world

import (
	"slices"
	"strconv"

	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/internal/data/xslices"
)

// registeredPartition is a partition in the newest committed metadata.
type registeredPartition struct {
	name     string
	replicas []int32
	isr      []int32
	mayLead  []int32 // ISR and ELR: replicas with all committed records
}

// NewestImage returns the committed metadata of the running broker that has applied the most
// records. It is empty if no broker runs.
func (w *Cluster) NewestImage() *image.Image {
	newest := w.noImage
	for k := int32(1); k <= w.Plan.Brokers; k++ {
		if b := w.State(k); b != nil {
			if im := b.Image(); im != nil && im.Offset() > newest.Offset() {
				newest = im
			}
		}
	}
	return newest
}

// registered returns the partitions of the newest committed metadata.
func (w *Cluster) registered() []registeredPartition {
	im := w.NewestImage()
	var out []registeredPartition
	for _, t := range im.Topics() {
		for i, p := range t.Partitions {
			mayLead := slices.Concat(p.ISR, p.ELR)
			if len(p.ISR) > 0 && !w.keepsELR {
				mayLead = p.ISR
			}
			if len(mayLead) == 0 {
				mayLead = p.LastKnownELR // the controller can elect the last known leader
			}
			out = append(out, registeredPartition{
				name: t.Name + "-" + strconv.Itoa(i), replicas: p.Replicas, isr: p.ISR, mayLead: mayLead,
			})
		}
	}
	return out
}

// refreshLossy clears the mark of nodes that are back in sync.
func (w *Cluster) refreshLossy() {
	for i := range w.lossy {
		w.lossy[i] = w.lossy[i] && !w.backInSync(int32(i+1))
	}
}

// backInSync reports whether a node is in every ISR, and so has all committed records. Its current
// incarnation must be registered. Before that, the ISR can still refer to the previous one.
func (w *Cluster) backInSync(id int32) bool {
	if !w.Running(engine.NodeID(id)) || w.broken(engine.NodeID(id)) {
		return false
	}
	im := w.NewestImage()
	return !slices.Contains(w.lagging.in(im), id) && (!w.Plan.IsBroker(id) || w.Serves(im, id))
}

// laggingBrokers caches the brokers that are missing from an ISR in an image.
type laggingBrokers struct {
	image *image.Image
	ids   []int32
}

func (l *laggingBrokers) in(im *image.Image) []int32 {
	if im == l.image {
		return l.ids
	}
	l.image, l.ids = im, l.ids[:0]
	for _, t := range im.Topics() {
		for _, p := range t.Partitions {
			for _, id := range p.Replicas {
				if !slices.Contains(p.ISR, id) {
					l.ids = xslices.AppendNew(l.ids, id)
				}
			}
		}
	}
	return l.ids
}

// Serves reports whether the current incarnation of a broker is registered and unfenced. Before
// that, the metadata describe the previous incarnation. If it ended uncleanly, the new registration
// removes the broker from ISR and ELR.
func (w *Cluster) Serves(im *image.Image, id int32) bool {
	reg, b := im.Broker(id), w.State(id)
	return reg != nil && b != nil && reg.Epoch == b.View().Epoch && !reg.Fenced
}

// Stopping reports whether a broker was asked to stop and has not started again.
func (w *Cluster) Stopping() bool {
	for i, inc := range w.Stopped {
		if inc != 0 && w.Incarnation(engine.NodeID(i+1)) == inc {
			return true
		}
	}
	return false
}

// ControllerImage returns the metadata of the active controller, or nil if there is none.
func (w *Cluster) ControllerImage() *image.Image {
	for _, id := range w.Plan.Voters() {
		if b := w.State(id); b != nil && b.View().ControllerID == id {
			return b.Image()
		}
	}
	return nil
}
