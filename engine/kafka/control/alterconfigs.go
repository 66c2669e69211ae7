package control

import (
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
	"trial/internal/kafka/wire"
)

const minISRConfig = "min.insync.replicas"

// onIncrementalAlterConfigs changes individual configs of resources (KIP-339).
func (c *controller) onIncrementalAlterConfigs(to quorum.Responder, req *kmsg.IncrementalAlterConfigsRequest) {
	resp := req.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
	d, times := c.decide(), map[image.ResourceKey]int{}
	for i := range req.Resources {
		times[resourceKey(req.Resources[i].ResourceType, req.Resources[i].ResourceName)]++
	}
	for i := range req.Resources {
		r := &req.Resources[i]
		out := kmsg.NewIncrementalAlterConfigsResponseResource()
		out.ResourceType, out.ResourceName = r.ResourceType, r.ResourceName
		key := resourceKey(r.ResourceType, r.ResourceName)
		if key.Type == image.ResourceBrokerLogger {
			if bad, why := CheckLoggers(c.n.cfg.NodeID, key.Name, r.Configs); bad != nil {
				out.ErrorCode, out.ErrorMessage = bad.Code, &why
			}
			resp.Resources = append(resp.Resources, out)
			continue
		}
		recs, bad := c.incremental(d.image(), key, r.Configs)
		if bad = c.addChanges(d, key, times[key], recs, bad); bad != nil {
			out.ErrorCode, out.ErrorMessage = bad.code, bad.message()
		}
		resp.Resources = append(resp.Resources, out)
	}
	if len(d.records) > maxRecords {
		c.respond(to, req, Refusal(req, kerr.PolicyViolation.Code))
		return
	}
	c.commitAndRespond(d, to, req, resp, req.ValidateOnly)
}

// onAlterConfigs replaces all configs of resources (the older API).
func (c *controller) onAlterConfigs(to quorum.Responder, req *kmsg.AlterConfigsRequest) {
	resp := req.ResponseKind().(*kmsg.AlterConfigsResponse)
	d, times := c.decide(), map[image.ResourceKey]int{}
	for i := range req.Resources {
		times[resourceKey(req.Resources[i].ResourceType, req.Resources[i].ResourceName)]++
	}
	for i := range req.Resources {
		r := &req.Resources[i]
		out := kmsg.NewAlterConfigsResponseResource()
		out.ResourceType, out.ResourceName = r.ResourceType, r.ResourceName
		key, own := resourceKey(r.ResourceType, r.ResourceName), map[string]bool{}
		var recs []*image.ConfigRecord
		for _, e := range r.Configs {
			own[e.Name] = true
			recs = appendChange(recs, d.image(), key, e.Name, e.Value)
		}
		for _, e := range d.image().Configs(key.Type, key.Name) {
			if !own[e.Name] {
				recs = appendChange(recs, d.image(), key, e.Name, nil)
			}
		}
		if bad := c.addChanges(d, key, times[key], recs, nil); bad != nil {
			out.ErrorCode, out.ErrorMessage = bad.code, bad.message()
		}
		resp.Resources = append(resp.Resources, out)
	}
	if len(d.records) > maxRecords {
		c.respond(to, req, Refusal(req, kerr.PolicyViolation.Code))
		return
	}
	c.commitAndRespond(d, to, req, resp, req.ValidateOnly)
}

func resourceKey(typ kmsg.ConfigResourceType, name string) image.ResourceKey {
	return image.ResourceKey{Type: int8(typ), Name: name}
}

// addChanges adds the config changes of a resource if they are valid. times is how often the
// request contains the resource.
func (c *controller) addChanges(d *decision, key image.ResourceKey, times int, recs []*image.ConfigRecord, bad *apiError) *apiError {
	switch key.Type {
	case image.ResourceTopic, image.ResourceBroker, image.ResourceBrokerLogger, image.ResourceClientMetrics, image.ResourceGroup:
	default: // the broker rejects other types before it forwards the request
		return apiErrorf(kerr.UnsupportedVersion, "Unknown resource type %d.", key.Type)
	}
	if times > 1 {
		return apiErrorf(kerr.InvalidRequest, "Duplicate resource.")
	}
	if bad == nil {
		bad = c.checkChanges(d.image(), key, recs)
	}
	if bad == nil {
		c.addConfigs(d, recs)
	}
	return bad
}

// appendChange adds a config record if the value changes. A nil value removes the config. That
// is also allowed if the config is not set or does not exist: MirrorMaker sends such requests.
func appendChange(recs []*image.ConfigRecord, im *image.Image, key image.ResourceKey, name string, value *string) []*image.ConfigRecord {
	old, set := im.Config(key.Type, key.Name, name)
	if value == nil && !set || value != nil && set && *value == old {
		return recs
	}
	return append(recs, &image.ConfigRecord{ResourceType: key.Type, ResourceName: key.Name, Name: name, Value: value})
}

// incremental returns the records for the operations on one resource
// (ConfigurationControlManager.incrementalAlterConfigResource). Of two operations for one
// config the last one counts; the broker normally rejects such a request before it forwards it.
func (c *controller) incremental(im *image.Image, key image.ResourceKey, ops []kmsg.IncrementalAlterConfigsRequestResourceConfig) ([]*image.ConfigRecord, *apiError) {
	last := map[string]int{}
	for i := range ops {
		last[ops[i].Name] = i
	}
	var recs []*image.ConfigRecord
	for i, e := range ops {
		if last[e.Name] != i {
			continue
		}
		value := e.Value
		switch e.Op {
		case kmsg.IncrementalAlterConfigOpSet:
		case kmsg.IncrementalAlterConfigOpDelete:
			value = nil
			// Kafka checks this also if the config is not set, where no record follows here.
			if bad := c.checkBrokerMinISR(im, &image.ConfigRecord{ResourceType: key.Type, ResourceName: key.Name, Name: e.Name}); bad != nil {
				return nil, bad
			}
		case kmsg.IncrementalAlterConfigOpAppend, kmsg.IncrementalAlterConfigOpSubtract:
			def := configs.Of(key.Type, e.Name)
			// Kafka's controller does not know which configs of other resources are lists.
			known := key.Type == image.ResourceTopic || key.Type == image.ResourceBroker
			if !known || def == nil || def.Type != kmsg.ConfigTypeList || value == nil {
				return nil, apiErrorf(kerr.InvalidConfig, "Can't %s to key %s because its type is not LIST.", strings.ToUpper(e.Op.String()), e.Name)
			}
			old, set := im.Config(key.Type, key.Name, e.Name)
			if !set {
				old = def.Default
			}
			list := configs.Amend(old, *value, e.Op == kmsg.IncrementalAlterConfigOpAppend)
			value = &list
		default:
			return nil, apiErrorf(kerr.UnknownServerError, "") // Kafka has no error text here either
		}
		recs = appendChange(recs, im, key, e.Name, value)
	}
	return recs, nil
}

// checkChanges is ConfigurationControlManager.validateAlterConfig. It validates all configs
// that the resource would have after the change, and then checks that the resource exists.
func (c *controller) checkChanges(im *image.Image, key image.ResourceKey, recs []*image.ConfigRecord) *apiError {
	after := map[string]string{}
	for _, e := range im.Configs(key.Type, key.Name) {
		after[e.Name] = e.Value
	}
	for _, r := range recs {
		if bad := c.checkBrokerMinISR(im, r); bad != nil {
			return bad
		}
		if r.ResourceType == image.ResourceBroker && r.Name == "cordoned.log.dirs" && im.Feature(metadataVersion) < image.CordonedDirsVersion {
			return apiErrorf(kerr.InvalidConfig, "The cordoned.log.dirs configuration value cannot be set because it requires metadata.version >= 4.3-IV0")
		}
		if r.Value == nil {
			delete(after, r.Name)
			continue
		}
		if len(*r.Value) > maxConfigValue {
			return apiErrorf(kerr.InvalidConfig, "The configuration value cannot be added because it exceeds the maximum value size of %d bytes.", maxConfigValue)
		}
		after[r.Name] = *r.Value
	}
	var err error
	switch key.Type {
	case image.ResourceTopic:
		if key.Name == "" {
			return apiErrorf(kerr.InvalidRequest, "Default topic resources are not allowed.")
		}
		if why := wire.InvalidTopicName(key.Name); why != "" {
			return apiErrorf(kerr.InvalidTopicException, "%s", why)
		}
		err = configs.CheckTopic(after, c.lookup(im))
	case image.ResourceBroker:
		return c.checkBrokerName(im, key.Name)
	case image.ResourceClientMetrics:
		if key.Name == "" {
			return apiErrorf(kerr.InvalidRequest, "Subscription name can't be empty")
		}
		err = configs.CheckMetrics(after)
	case image.ResourceGroup: // a group need not exist yet
		if key.Name == "" {
			return apiErrorf(kerr.InvalidRequest, "Default group resources are not allowed.")
		}
		err = configs.CheckGroup(after, c.lookup(im))
	default: // AlterConfigs does not support loggers
		return apiErrorf(kerr.InvalidRequest, "Unexpected resource type BROKER_LOGGER.")
	}
	if _, bad := err.(configs.BadRequest); bad {
		return apiErrorf(kerr.InvalidRequest, "%v", err)
	}
	if err != nil {
		return apiErrorf(kerr.InvalidConfig, "%v", err)
	}
	if key.Type == image.ResourceTopic && im.Topic(key.Name) == nil {
		return apiErrorf(kerr.UnknownTopicOrPartition, "The topic '%s' does not exist.", key.Name)
	}
	return nil
}

// maxConfigValue is Short.MAX_VALUE.
const maxConfigValue = 1<<15 - 1

// checkBrokerName checks the resource name of a broker config. The controller checks nothing
// else, because the broker that received the request has checked the rest.
func (c *controller) checkBrokerName(im *image.Image, name string) *apiError {
	if name == "" {
		return nil
	}
	id, err := strconv.ParseInt(name, 10, 32)
	switch {
	case err != nil:
		return apiErrorf(kerr.InvalidRequest, "Unable to parse broker name as a base 10 number.")
	case id < 0:
		return apiErrorf(kerr.InvalidRequest, "Invalid negative broker ID.")
	case im.Broker(int32(id)) == nil && im.Controller(int32(id)) == nil && !slices.Contains(c.n.Voters(), int32(id)):
		return apiErrorf(kerr.BrokerIDNotRegistered, "No node with id %d found.", id)
	}
	return nil
}

// checkBrokerMinISR rejects broker-level values of min.insync.replicas: with ELR all brokers must
// have the same minimum (KIP-966).
func (c *controller) checkBrokerMinISR(im *image.Image, r *image.ConfigRecord) *apiError {
	if r.ResourceType != image.ResourceBroker || r.Name != minISRConfig || im.Feature(elrFeature) == 0 {
		return nil
	}
	if r.ResourceName != "" {
		return apiErrorf(kerr.InvalidConfig, "Broker-level min.insync.replicas cannot be altered while ELR is enabled.")
	}
	if r.Value == nil {
		return apiErrorf(kerr.InvalidConfig, "Cluster-level min.insync.replicas cannot be removed while ELR is enabled.")
	}
	return nil
}

// addConfigs adds config records. A new min.insync.replicas clears the ELR, because its members
// had all committed records only under the old minimum
// (ConfigurationControlManager.createClearElrRecordsAsNeeded). That also deletes the last known
// leader. So a partition without a leader gets none until an unclean election.
func (c *controller) addConfigs(d *decision, recs []*image.ConfigRecord) {
	for _, r := range recs {
		key := image.ResourceKey{Type: r.ResourceType, Name: r.ResourceName}
		was, offset := c.minISRIn(d.image(), key), d.next()
		d.add(r)
		c.storeMinISRIncrease(key, was, c.minISRIn(d.image(), key), offset)
		if r.Name != minISRConfig || d.image().Feature(elrFeature) == 0 {
			continue
		}
		if !c.trialSettingEnabled(configs.KeptLastLeader) {
			clear := &image.ClearELR{} // for all topics
			if r.ResourceType == image.ResourceTopic {
				clear.Topic = r.ResourceName
			}
			d.add(clear)
			continue
		}
		c.eachPartition(d, func(t *image.Topic, id int32, p *image.Partition) {
			if len(p.ELR) == 0 || r.ResourceType == image.ResourceTopic && t.Name != r.ResourceName {
				return
			}
			rec := image.NewPartitionChange(t.ID, id)
			rec.ELR = []int32{}
			d.add(rec)
		})
	}
}
