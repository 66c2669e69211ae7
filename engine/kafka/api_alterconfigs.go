package kafka

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
)

// alteration is the change of one resource in an AlterConfigs or IncrementalAlterConfigs
// request.
type alteration struct {
	key         image.ResourceKey
	ops         []kmsg.IncrementalAlterConfigsRequestResourceConfig
	replacesAll bool // it replaces all configs of the resource

	done bool // the result is known without the controller
	code int16
	why  string
}

func (a *alteration) refuse(err *kerr.Error, format string, args ...any) {
	a.done, a.code, a.why = true, err.Code, fmt.Sprintf(format, args...)
}

// handleIncrementalAlterConfigs does the checks of the broker, and forwards the remaining
// changes to the controller (ConfigAdminManager.preprocess).
func handleIncrementalAlterConfigs(r *request) {
	req := r.body.(*kmsg.IncrementalAlterConfigsRequest)
	list := make([]alteration, len(req.Resources))
	for i := range req.Resources {
		in := &req.Resources[i]
		list[i] = alteration{key: image.ResourceKey{Type: int8(in.ResourceType), Name: in.ResourceName}, ops: in.Configs}
	}
	r.b.preprocess(list)
	r.checkStores(list, func() {
		rest := *req
		rest.Resources = undecided(req.Resources, list)
		forwardAlterations(r, &rest, list)
	})
}

// handleAlterConfigs does the same for AlterConfigs, the older API.
func handleAlterConfigs(r *request) {
	req := r.body.(*kmsg.AlterConfigsRequest)
	list := make([]alteration, len(req.Resources))
	for i := range req.Resources {
		in := &req.Resources[i]
		list[i] = alteration{key: image.ResourceKey{Type: int8(in.ResourceType), Name: in.ResourceName}, replacesAll: true}
		for _, e := range in.Configs {
			list[i].ops = append(list[i].ops, kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: e.Name, Value: e.Value})
		}
	}
	r.b.preprocess(list)
	r.checkStores(list, func() {
		rest := *req
		rest.Resources = undecided(req.Resources, list)
		forwardAlterations(r, &rest, list)
	})
}

// undecided returns the resources of a request whose result is not known yet.
func undecided[R any](resources []R, list []alteration) (rest []R) {
	for i := range list {
		if !list[i].done {
			rest = append(rest, resources[i])
		}
	}
	return rest
}

// forwardAlterations forwards a request with the undecided changes, and responds with the results of all.
func forwardAlterations(r *request, rest kmsg.Request, list []alteration) {
	answer := func(resp kmsg.Response) kmsg.Response {
		switch got := resp.(type) {
		case *kmsg.AlterConfigsResponse:
			got.Resources = allResults(list, got.Resources)
		case *kmsg.IncrementalAlterConfigsResponse:
			got.Resources = allResults(list, got.Resources)
		}
		return resp
	}
	if !slices.ContainsFunc(list, func(a alteration) bool { return !a.done }) {
		r.reply(answer(rest.ResponseKind()))
		return
	}
	forwardAs(r, rest, answer)
}

// allResults merges the broker's results with those of the controller, which answers in the order of the request.
func allResults[R kmsg.AlterConfigsResponseResource | kmsg.IncrementalAlterConfigsResponseResource](list []alteration, got []R) []R {
	all := make([]R, 0, len(list))
	for i := range list {
		a, out := &list[i], kmsg.NewAlterConfigsResponseResource()
		if !a.done && len(got) > 0 {
			out, got = kmsg.AlterConfigsResponseResource(got[0]), got[1:]
		} else if a.code != 0 {
			out.ErrorCode, out.ErrorMessage = a.code, &a.why
		}
		out.ResourceType, out.ResourceName = kmsg.ConfigResourceType(a.key.Type), a.key.Name
		all = append(all, R(out))
	}
	return all
}

// preprocess rejects invalid changes that need not be sent to the controller.
func (b *Broker) preprocess(list []alteration) {
	times := map[image.ResourceKey]int{}
	for i := range list {
		times[list[i].key]++
	}
	for i := range list {
		a := &list[i]
		if times[a.key] > 1 {
			a.refuse(kerr.InvalidRequest, "Each resource must appear at most once.")
			continue
		}
		names, null := map[string]bool{}, []string{}
		for _, e := range a.ops {
			names[e.Name] = true
			if e.Value == nil && e.Op != kmsg.IncrementalAlterConfigOpDelete {
				null = append(null, e.Name)
			}
		}
		switch {
		case len(names) < len(a.ops):
			a.refuse(kerr.InvalidRequest, "Error due to duplicate config keys")
		case len(null) > 0:
			a.refuse(kerr.InvalidRequest, "Null value not supported for : %s", strings.Join(null, ", "))
		case a.key.Type == image.ResourceBroker:
			b.preprocessBroker(a)
		case a.key.Type == image.ResourceBrokerLogger:
			b.preprocessLoggers(a)
		case a.key.Type != image.ResourceTopic && a.key.Type != image.ResourceClientMetrics && a.key.Type != image.ResourceGroup:
			a.refuse(kerr.InvalidRequest, "Unknown resource type %d", a.key.Type)
		}
	}
}

// preprocessBroker checks changes of broker configs. Only the broker itself accepts changes
// of its own configs, because no other broker has its static configs.
func (b *Broker) preprocessBroker(a *alteration) {
	if a.key.Name != "" {
		id, err := strconv.ParseInt(a.key.Name, 10, 32)
		if err != nil {
			a.refuse(kerr.InvalidRequest, "Node id must be an integer, but it is: %s", a.key.Name)
			return
		}
		if int32(id) != b.cfg.NodeID {
			a.refuse(kerr.InvalidRequest, "Unexpected broker id, expected %d, but received %s", b.cfg.NodeID, a.key.Name)
			return
		}
	}
	for _, op := range a.ops {
		if op.Op < kmsg.IncrementalAlterConfigOpSet || op.Op > kmsg.IncrementalAlterConfigOpSubtract {
			a.refuse(kerr.InvalidRequest, "Unknown operations type %d", op.Op)
			return
		}
	}
	after, err := b.alteredConfigs(a)
	if err != nil {
		a.refuse(kerr.InvalidConfig, "%v", err)
		return
	}
	if err := b.checkDynamic(after, a.key.Name != ""); err != nil {
		a.refuse(kerr.InvalidRequest, "%v", err)
	}
}
