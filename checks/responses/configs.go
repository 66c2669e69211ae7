package responses

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/internal/data/xslices"
)

type configOp = kmsg.IncrementalAlterConfigsRequestResourceConfig

// alteration is a change of the configs of one resource.
type alteration struct {
	kmsg.IncrementalAlterConfigsRequestResource
	replaces bool // all other configs are removed
}

// alterations returns the changes of configs in any request.
func alterations(req kmsg.Request) (list []alteration) {
	replace := func(typ kmsg.ConfigResourceType, name string, ops []configOp) {
		list = append(list, alteration{kmsg.IncrementalAlterConfigsRequestResource{ResourceType: typ, ResourceName: name, Configs: ops}, true})
	}
	switch req := req.(type) {
	case *kmsg.IncrementalAlterConfigsRequest:
		for _, r := range req.Resources {
			list = append(list, alteration{r, false})
		}
	case *kmsg.AlterConfigsRequest:
		for _, r := range req.Resources {
			replace(r.ResourceType, r.ResourceName, xslices.Map(r.Configs, func(c kmsg.AlterConfigsRequestResourceConfig) configOp { return configOp{Name: c.Name, Value: c.Value} }))
		}
	case *kmsg.CreateTopicsRequest:
		for _, t := range req.Topics {
			replace(kmsg.ConfigResourceTypeTopic, t.Topic, xslices.Map(t.Configs, func(c kmsg.CreateTopicsRequestTopicConfig) configOp { return configOp{Name: c.Name, Value: c.Value} }))
		}
	}
	return list
}

func (a *alteration) malformed() bool {
	return repeats(a.Configs, func(c configOp) string { return c.Name }) || slices.ContainsFunc(a.Configs, func(c configOp) bool {
		return c.Op < 0 || c.Op > kmsg.IncrementalAlterConfigOpSubtract || c.Value == nil && c.Op != kmsg.IncrementalAlterConfigOpDelete
	})
}

// judged reports whether the checker can tell valid configs from invalid ones. Those of brokers depend on listeners,
// directories and files.
func (a *alteration) judged() bool { return a.ResourceType == kmsg.ConfigResourceTypeTopic }

func (r *refusal) malformedAlteration() bool {
	list := alterations(r.decoded)
	return repeats(list, func(a alteration) string { return a.ResourceName }) ||
		slices.ContainsFunc(list, func(a alteration) bool { return !a.judged() || a.ResourceName == "" || a.malformed() })
}

func badConfigs(r *refusal) bool {
	return slices.ContainsFunc(alterations(r.decoded), func(a alteration) bool {
		return a.ResourceName == r.name+r.topic && (!a.judged() || a.malformed() || r.inConfigs(a.invalid))
	})
}

func (a *alteration) invalid(l configs.Lookup) bool {
	set := map[string]string{}
	for _, e := range l.Image.Configs(image.ResourceTopic, a.ResourceName) {
		if !a.replaces {
			set[e.Name] = e.Value
		}
	}
	for _, c := range a.Configs {
		switch d := configs.Topic(c.Name); {
		case d == nil || len(text(c.Value)) > math.MaxInt16 || strings.HasPrefix(c.Name, "remote."):
			return true
		case c.Op == kmsg.IncrementalAlterConfigOpSet:
			set[c.Name] = *c.Value
		case c.Op == kmsg.IncrementalAlterConfigOpDelete:
			delete(set, c.Name)
		case d.Type != kmsg.ConfigTypeList:
			return true
		default:
			old, has := set[c.Name]
			if !has {
				old = d.Default
			}
			set[c.Name] = configs.Amend(old, *c.Value, c.Op == kmsg.IncrementalAlterConfigOpAppend)
		}
	}
	return configs.CheckTopic(set, l) != nil
}

func unknownBroker(r *refusal) bool {
	id, _ := strconv.ParseInt(r.name, 10, 32)
	if req, ok := r.decoded.(*kmsg.UnregisterBrokerRequest); ok {
		id = int64(req.BrokerID)
	}
	return r.inImage(func(im *image.Image) bool { return im.Broker(int32(id)) == nil })
}

// appliedIn reports whether the metadata has the result of the change.
func (a *alteration) appliedIn(im *image.Image) bool {
	if a.replaces && a.judged() && len(im.Configs(image.ResourceTopic, a.ResourceName)) > len(a.Configs) {
		return false
	}
	return !slices.ContainsFunc(a.Configs, func(c configOp) bool {
		value, set := im.Config(int8(a.ResourceType), a.ResourceName, c.Name)
		switch d := configs.Of(int8(a.ResourceType), c.Name); {
		case d == nil || d.Sensitive():
			return false
		case c.Op == kmsg.IncrementalAlterConfigOpSet:
			return !set || value != *c.Value
		case c.Op == kmsg.IncrementalAlterConfigOpDelete:
			return set
		}
		return set && c.Op == kmsg.IncrementalAlterConfigOpAppend && slices.ContainsFunc(configs.List(*c.Value), func(w string) bool { return !strings.Contains(value, w) })
	})
}

func (x *exchange) checkAltered(name string) {
	list := xslices.Filter(alterations(x.decoded), func(a alteration) bool { return a.ResourceName == name })
	if len(list) == 1 && !list[0].malformed() && list[0].ResourceType != kmsg.ConfigResourceTypeBrokerLogger {
		x.committed(checks.Say("the configs of %q", name), list[0].appliedIn)
	}
}

// checkConfigs compares the values of a topic with the effective ones, and the dynamic values of any resource with the metadata.
func (x *exchange) checkConfigs(d *kmsg.DescribeConfigsResponseResource) {
	asked := xslices.Filter(x.decoded.(*kmsg.DescribeConfigsRequest).Resources, func(r kmsg.DescribeConfigsRequestResource) bool {
		return r.ResourceType == d.ResourceType && r.ResourceName == d.ResourceName
	})
	if d.ErrorCode != 0 || len(asked) != 1 {
		return
	}
	typ, names := int8(d.ResourceType), asked[0].ConfigNames
	x.agrees(func(im *image.Image) *checks.Sentence {
		for _, e := range im.Configs(typ, d.ResourceName) {
			def := configs.Of(typ, e.Name)
			if def == nil || def.Sensitive() || def.AtRunTime || def.Internal || len(names) > 0 && !slices.Contains(names, e.Name) {
				continue
			}
			got := xslices.Find(d.Configs, func(c *kmsg.DescribeConfigsResponseResourceConfig) bool { return c.Name == e.Name })
			want, err := def.Parse(e.Value)
			if err == nil && (got == nil || got.Source == kmsg.ConfigSourceDefaultConfig || !got.IsSensitive && text(got.Value) != want && text(got.Value) != e.Value) {
				return checks.Say("configs of %q without %s=%s, which is in the metadata", d.ResourceName, e.Name, e.Value)
			}
		}
		for _, c := range d.Configs {
			if def := configs.Topic(c.Name); def != nil && typ == image.ResourceTopic {
				want := x.lookup(im).Topic(d.ResourceName, def)
				if text(c.Value) != want.Value || (c.Source == kmsg.ConfigSourceDynamicTopicConfig) != (want.Source == kmsg.ConfigSourceDynamicTopicConfig) {
					return checks.Say("%s=%s (%v) for %q, but it is %s (%v)", c.Name, text(c.Value), c.Source, d.ResourceName, want.Value, want.Source)
				}
			}
		}
		return nil
	})
}
