package spec

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Response is what the endpoint responds to some calls, unless a fault refuses them.
type Response struct {
	Method string // "" for all
	Path   string // the beginning of the paths; * stands for one segment
	Status int
	Body   string
}

// DefaultResponse is for the calls that no other response matches.
var DefaultResponse = Response{Status: http.StatusOK, Body: `{"ok":true}`}

// ResponseTo returns the response that fits a call best: that with the most segments, then with the longest path, then with a method.
func (s *Spec) ResponseTo(method, path string) Response {
	rank := func(r Response) []int {
		return []int{strings.Count(r.Path, "/"), len(r.Path) - strings.Count(r.Path, "*"), len(r.Method)}
	}
	best := DefaultResponse
	for _, r := range s.Responses {
		if r.matches(method, path) && slices.Compare(rank(r), rank(best)) >= 0 { // a flag comes after the file, and replaces its value
			best = r
		}
	}
	return best
}

func (r Response) matches(method, path string) bool {
	segments := strings.Split(path, "/")
	for i, own := range strings.Split(r.Path, "/") {
		if own == "*" && i < len(segments) {
			segments[i] = own
		}
	}
	return cmp.Or(r.Method, method) == method && strings.HasPrefix(strings.Join(segments, "/"), r.Path)
}

// Accepts reports whether the call has succeeded. Any other call is no effect.
func (r Response) Accepts() bool { return r.Status/100 == 2 }

// ContentType returns the type that fits the body, or "" without a body.
func (r Response) ContentType() string {
	detected := http.DetectContentType([]byte(r.Body))
	switch {
	case r.Body == "":
		return ""
	case json.Valid([]byte(r.Body)):
		return "application/json"
	case !strings.HasPrefix(strings.TrimSpace(r.Body), "<"):
		return "text/plain; charset=utf-8"
	case strings.HasPrefix(detected, "text/html"):
		return detected
	}
	return "text/xml; charset=utf-8"
}

var (
	responseCalls = regexp.MustCompile(`^(?:([A-Z]+) +)?((?:/(?:\*|[^\s/?#*{}]*))+)$`)
	responseText  = regexp.MustCompile(`(?s)^([245]\d\d)(?:\s(.*))?$`)
)

// methods are those of HTTP, of WebDAV and of caches. Any other word is taken for a typing error, whose response no call would get.
var methods = strings.Fields("GET HEAD POST PUT PATCH DELETE OPTIONS TRACE CONNECT QUERY PROPFIND PROPPATCH MKCOL COPY MOVE LOCK UNLOCK REPORT SEARCH PURGE")

// addResponse reads "[METHOD] PATH" and "STATUS [BODY]". The status is required, because a body may be a number.
func (s *Spec) addResponse(calls, response string) error {
	to, with := responseCalls.FindStringSubmatch(calls), responseText.FindStringSubmatch(response)
	if to == nil {
		return fmt.Errorf("%q matches no calls; write a path prefix without a query, as in /stock or GET /items/*/price", calls)
	} else if to[1] != "" && !slices.Contains(methods, to[1]) {
		return fmt.Errorf("%s is not a known HTTP method; write one such as GET, POST or PUT, or only the path for all methods", to[1])
	} else if with == nil {
		return errors.New("a response needs a status of 2xx, 4xx or 5xx, which a body may follow, as in 200 true")
	}
	path, err := url.PathUnescape(to[2])
	if err != nil {
		return fmt.Errorf("%w; write %%25 for a percent sign", err)
	}
	r := Response{Method: to[1], Path: path, Body: with[2]}
	r.Status, _ = strconv.Atoi(with[1])
	if r.Status == http.StatusNoContent && r.Body != "" {
		return errors.New("status 204 allows no body; write 200, or leave the body out")
	}
	s.Responses = append(s.Responses, r)
	return nil
}

func (f *Flags) changeEndpoint(s *Spec) error {
	for _, text := range f.Responses {
		calls, response, hasBoth := strings.Cut(text, "=")
		if !hasBoth {
			return Place("--response").Errorf("write a path, =, a status and a body, as in '/stock=200 true'")
		}
		err := s.addResponse(calls, response)
		if err != nil {
			return Place("--response "+calls).Errorf("%v", err)
		}
	}
	return nil
}

func (v value) endpoint(s *Spec) {
	v.fields("endpoint", fields{
		"takes": func(v value) { s.Takes = v.duration() },
		"responses": func(v value) {
			v.pairs(func(calls string, v value) { v.check(s.addResponse(calls, v.response())) })
		},
	})
}

// response returns a response as the flag has it.
func (v value) response() string {
	if v.Kind != yaml.MappingNode {
		return v.raw()
	}
	status, body := http.StatusOK, ""
	v.fields("a response", fields{"status": func(v value) { status = v.number(200, 599) }, "body": func(v value) { body = v.json(0) }})
	return fmt.Sprintf("%d %s", status, body)
}
