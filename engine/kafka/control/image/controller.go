package image

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
)

// RegisterController (27): a controller registered a new incarnation (KIP-919). The image
// stores the last record of each controller unchanged.
type RegisterController struct {
	ControllerID  int32
	IncarnationID UUID
	Endpoints     []Endpoint
	Features      []FeatureRange
}

// Key implements Record.
func (*RegisterController) Key() int16     { return 27 }
func (*RegisterController) version() int16 { return 0 }

func (m *RegisterController) appendBody(d []byte) []byte {
	d = kbin.AppendUuid(kbin.AppendInt32(d, m.ControllerID), m.IncarnationID)
	d = kbin.AppendBool(d, false) // ZkMigrationReady
	return kbin.AppendUvarint(appendFeatures(appendEndpoints(d, m.Endpoints), m.Features), 0)
}

func (m *RegisterController) readBody(r *reader, _ int16) {
	m.ControllerID, m.IncarnationID = r.Int32(), r.Uuid()
	r.Bool() // ZkMigrationReady
	m.Endpoints, m.Features = r.endpoints(), r.features()
	r.tags(nil)
}

// UnregisterController (29): an administrator has removed the registration of a controller (KIP-1312).
type UnregisterController struct{ ControllerID int32 }

// UnregisterControllerVersion is the first metadata.version with that record (4.4-IV2).
const UnregisterControllerVersion = 33

// Key implements Record.
func (*UnregisterController) Key() int16     { return 29 }
func (*UnregisterController) version() int16 { return 0 }

func (m *UnregisterController) appendBody(d []byte) []byte {
	return kbin.AppendUvarint(kbin.AppendInt32(d, m.ControllerID), 0)
}

func (m *UnregisterController) readBody(r *reader, _ int16) {
	m.ControllerID = r.Int32()
	r.tags(nil)
}

// Controllers are the registrations of all controllers, by ascending id. Read only.
func (im *Image) Controllers() []*RegisterController { return im.controllers }

// Controller returns the registration of a controller, nil if there is none.
func (im *Image) Controller(id int32) *RegisterController {
	if i, ok := im.controllerIdx(id); ok {
		return im.controllers[i]
	}
	return nil
}

func (im *Image) controllerIdx(id int32) (int, bool) {
	return slices.BinarySearchFunc(im.controllers, id, func(c *RegisterController, id int32) int { return cmp.Compare(c.ControllerID, id) })
}

func (e *Editor) registerController(m *RegisterController) {
	all := slices.Clone(e.im.controllers)
	i, known := e.im.controllerIdx(m.ControllerID)
	if known {
		e.im.hash -= hashController(all[i])
		all[i] = m
	} else {
		all = slices.Insert(all, i, m)
	}
	e.im.hash += hashController(m)
	e.im.controllers, e.delta.Controllers = all, true
}

func (e *Editor) unregisterController(m *UnregisterController) {
	if i, known := e.im.controllerIdx(m.ControllerID); known {
		e.im.hash -= hashController(e.im.controllers[i])
		e.im.controllers, e.delta.Controllers = slices.Delete(slices.Clone(e.im.controllers), i, i+1), true
	}
}

func hashController(c *RegisterController) uint64 { return fnv(c.appendBody([]byte{'o'})) }
