package control

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
	"trial/internal/kafka/wire"
)

// metadataVersion is the feature that determines which records the metadata log may contain.
const metadataVersion = "metadata.version"

// Kinds of feature updates (FeatureUpdate.UpgradeType).
const (
	upgrade         int8 = 1
	safeDowngrade   int8 = 2
	unsafeDowngrade int8 = 3
)

// onUpdateFeatures finalizes feature levels: either all levels in the request or none
// (FeatureControlManager.updateFeatures).
func (c *controller) onUpdateFeatures(to quorum.Responder, req *kmsg.UpdateFeaturesRequest) {
	resp := req.ResponseKind().(*kmsg.UpdateFeaturesResponse)
	d, why := c.updateFeatures(req)
	if i := slices.IndexFunc(req.FeatureUpdates, func(u kmsg.UpdateFeaturesRequestFeatureUpdate) bool {
		return u.Feature == quorum.FeatureName
	}); i >= 0 && why == "" && !(req.Version >= 1 && req.ValidateOnly) {
		// The quorum writes its own records for this feature, and they come first.
		if err := c.n.q.Upgrade(req.FeatureUpdates[i].MaxVersionLevel, false); err != nil {
			why = err.Error()
		}
		d, _ = c.updateFeatures(req)
		d.add(&image.NoOp{}) // a record after those of the quorum, for which the response can wait
	}
	if why != "" {
		why = "The update failed for all features since the following feature had an error: " + why
		resp.ErrorCode, resp.ErrorMessage = kerr.InvalidUpdateVersion.Code, &why
		c.respond(to, req, resp)
		return
	}
	if req.Version <= 1 {
		for _, u := range req.FeatureUpdates {
			r := kmsg.NewUpdateFeaturesResponseResult()
			r.Feature, r.ErrorMessage = u.Feature, kmsg.StringPtr(wire.ErrorText(0))
			resp.Results = append(resp.Results, r)
		}
	}
	c.commitAndRespond(d, to, req, resp, req.Version >= 1 && req.ValidateOnly)
}

// updateFeatures decides on all updates in a request. why is the error if one is not allowed.
func (c *controller) updateFeatures(req *kmsg.UpdateFeaturesRequest) (d *decision, why string) {
	d = c.decide()
	for i := range req.FeatureUpdates {
		u := &req.FeatureUpdates[i]
		if why := c.updateFeature(d, u, upgradeType(req, u)); why != "" {
			return d, why
		}
	}
	return d, ""
}

// upgradeType is the kind of an update. Version 0 has a different field for it.
func upgradeType(req *kmsg.UpdateFeaturesRequest, u *kmsg.UpdateFeaturesRequestFeatureUpdate) int8 {
	switch {
	case req.Version >= 1:
		return u.UpgradeType
	case u.AllowDowngrade:
		return safeDowngrade
	}
	return upgrade
}

// updateFeature adds the records of one update. It returns an error text if the update is not
// allowed.
func (c *controller) updateFeature(d *decision, u *kmsg.UpdateFeaturesRequestFeatureUpdate, kind int8) string {
	now, level := d.image().Feature(u.Feature), u.MaxVersionLevel
	if u.Feature == quorum.FeatureName {
		now = c.n.q.Level()
	}
	invalid := func(format string, args ...any) string {
		return fmt.Sprintf("Invalid update version %d for feature %s. ", level, u.Feature) + fmt.Sprintf(format, args...)
	}
	switch {
	case kind < upgrade || kind > unsafeDowngrade:
		return invalid("The controller does not support the given upgrade type.")
	case level < 0:
		return invalid("A feature version cannot be less than 0.")
	}
	if why := c.reasonNotSupported(u.Feature, level); why != "" {
		return invalid("%s", why)
	}
	switch {
	case level < now && kind == upgrade:
		return invalid("Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade.")
	case level > now && kind != upgrade:
		return invalid("Can't downgrade to a newer version.")
	case u.Feature == metadataVersion && level < now && losesMetadata(now, level):
		why := "Refusing to perform the requested downgrade because it might delete metadata information."
		if kind == unsafeDowngrade {
			why = "Unsafe metadata downgrade is not supported in this version."
		}
		return fmt.Sprintf("Unsupported metadata.version downgrade from %d to %d. %s", now, level, why)
	case u.Feature == quorum.FeatureName && kind == upgrade:
		if err := c.n.q.Upgrade(level, true); err != nil {
			return err.Error()
		}
		return ""
	case u.Feature == quorum.FeatureName && level != now:
		return invalid("Can't downgrade the version of this feature.")
	case u.Feature == quorum.FeatureName:
		return ""
	}
	c.h.Logf(engine.Info, "feature %s changes from %d to %d", u.Feature, now, level)
	if u.Feature == elrFeature && level > 0 && now == 0 {
		c.addELRSafetyRecords(d)
	}
	d.add(&image.FeatureLevel{Name: u.Feature, Level: level})
	return ""
}

// reasonNotSupported names a node that does not support a feature at a level; empty if all do. It
// checks this controller and all registered brokers and controllers. A voter that is not
// registered may have any version (FeatureControlManager.reasonNotSupported).
func (c *controller) reasonNotSupported(feature string, level int16) string {
	self := c.cfg.NodeID
	if why := nodeReasonNotSupported("Local controller", self, c.cfg.Supported, feature, level); why != "" {
		return why
	}
	for _, b := range c.workingImage.Brokers() {
		if why := nodeReasonNotSupported("Broker", b.ID, b.Features, feature, level); why != "" {
			return why
		}
	}
	for _, o := range c.workingImage.Controllers() {
		if why := nodeReasonNotSupported("Controller", o.ControllerID, o.Features, feature, level); why != "" && o.ControllerID != self {
			return why
		}
	}
	for _, id := range c.n.Voters() {
		if id != self && c.workingImage.Controller(id) == nil {
			return fmt.Sprintf("controller %d has not registered, and may not support this feature", id)
		}
	}
	return ""
}

// nodeReasonNotSupported returns why a node with these supported features does not support one
// at a level; empty if it does.
func nodeReasonNotSupported(kind string, id int32, has []image.FeatureRange, feature string, level int16) string {
	r := image.FeatureRange{}
	if i := slices.IndexFunc(has, func(f image.FeatureRange) bool { return f.Name == feature }); i >= 0 {
		r = has[i]
	}
	switch {
	case r.Max == 0 && level != 0:
		return fmt.Sprintf("%s %d does not support this feature.", kind, id)
	case level < r.Min || level > r.Max:
		return fmt.Sprintf("%s %d only supports versions %d-%d", kind, id, r.Min, r.Max)
	}
	return ""
}

// losesMetadata reports whether record formats changed between the versions low (exclusive) and
// high (inclusive). Then records of version low cannot contain all metadata
// (MetadataVersion.checkIfMetadataChanged).
func losesMetadata(high, low int16) bool {
	for _, changed := range [...]int16{23, 30, 32, 33} { // 4.0-IV1, 4.3-IV0, 4.4-IV1, 4.4-IV2
		if low < changed && changed <= high {
			return true
		}
	}
	return false
}

// addELRSafetyRecords sets min.insync.replicas for the whole cluster and removes the values of
// individual brokers, because the ELR depends on it
// (ConfigurationControlManager.maybeGenerateElrSafetyRecords).
func (c *controller) addELRSafetyRecords(d *decision) {
	const name = "min.insync.replicas"
	if _, set := d.image().Config(image.ResourceBroker, "", name); !set {
		v := c.lookup(d.image()).Inherited(configs.Topic(name)).Value
		d.add(&image.ConfigRecord{ResourceType: image.ResourceBroker, Name: name, Value: &v})
	}
	for _, r := range d.image().Resources() {
		if _, set := d.image().Config(r.Type, r.Name, name); set && r.Type == image.ResourceBroker && r.Name != "" {
			d.add(&image.ConfigRecord{ResourceType: r.Type, ResourceName: r.Name, Name: name})
		}
	}
}
