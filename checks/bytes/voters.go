package bytes

import (
	"encoding/base64"
	"strings"

	"trial/checks"
)

// Voter is a voter of the metadata quorum.
type Voter struct {
	ID  int32
	Dir [16]byte // id of its log directory; zeros match any
}

// Exists reports whether the node still has the log directory of the voter.
func (v Voter) Exists(d checks.Disk) bool {
	return v.Dir == [16]byte{} || VolumeOf(d, v.ID, v.Dir) >= 0
}

// VolumeOf returns the volume of a node that has a directory id, or -1.
func VolumeOf(d checks.Disk, node int32, dir [16]byte) int32 {
	id := "directory.id=" + base64.RawURLEncoding.EncodeToString(dir[:])
	for _, f := range d.Files(node) {
		if f.Path == "meta.properties" && strings.Contains(string(d.Read(node, f)), id) {
			return f.Volume
		}
	}
	return -1
}

// Voters returns the voters of the metadata quorum if the batch contains a VotersRecord (control record
// type 6, KIP-853), else nil.
func (b *Batch) Voters() (voters []Voter) {
	if !b.Control() {
		return nil
	}
	_ = b.Each(func(r Record) { // ignore a corrupt record
		key := reader{p: r.Key}
		key.i16() // version
		if key.i16() == 6 && !key.bad {
			voters = readVoters(reader{p: r.Value})
		}
	})
	return voters
}

func readVoters(r reader) (voters []Voter) {
	tags := func() {
		for n := r.uvarint(); n > 0 && !r.bad; n-- {
			r.uvarint()
			r.take(int(r.uvarint()))
		}
	}
	r.i16() // version
	for n := r.uvarint(); n > 1 && !r.bad; n-- {
		voters = append(voters, Voter{r.i32(), r.uuid()})
		for m := r.uvarint(); m > 1 && !r.bad; m-- {
			r.take(int(r.uvarint()) - 1) // name
			r.take(int(r.uvarint()) - 1) // host
			r.i16()                      // port
			tags()
		}
		r.i16() // range of kraft.version
		r.i16()
		tags()
		tags()
	}
	if r.bad {
		return nil
	}
	return voters
}
