package strimzi

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"trial/engine/kafka/setup"
	"trial/sim/strimzi"
	"trial/tests/internal/suite"
)

// Any file gives errors with their place, or clusters whose users, ACLs and quotas Kafka accepts.
func FuzzLoad(f *testing.F) {
	paths, _ := filepath.Glob(suite.Path("sim/strimzi/testdata/*.yaml"))
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}
	small := kafkaYAML + scramListener + simple + "    quotas: {type: kafka, controllerMutationRate: 0.5}\n" + poolYAML
	f.Add([]byte(asList(small)))
	f.Add([]byte(small + userYAML("a", fromSecret) + secretYAML("s", "data: {pw: YQ==}")))
	f.Add([]byte(small + withRules("a", "&r {resource: {type: group, name: g}, operation: Read, host: '::1'}, {<<: *r, type: deny}")))
	f.Add([]byte(kafkaYAML + "    listeners: [{name: a, port: 9092, authentication: {type: custom, sasl: true, listenerConfig: {" + oauthHandler + ": " + strimziValidator +
		"}}}, {name: b, port: 9093, authentication: {type: oauth, jwksEndpointUri: x, checkAudience: true}}]\n" + poolYAML))
	f.Fuzz(func(t *testing.T, data []byte) {
		all, err := strimzi.LoadAll(strimzi.File{Name: "f.yaml", Data: data})
		if e := new(strimzi.Error); err != nil && (!errors.As(err, &e) || e.File != "f.yaml") {
			t.Fatalf("the error names no file: %v", err)
		}
		for _, c := range all {
			s := setup.Setup{ACLs: c.ACLs(), Quotas: c.Quotas()}
			for _, u := range c.Users {
				if u.Password != "" {
					s.Users = append(s.Users, setup.User{Name: u.Login(), Password: u.Password})
				}
			}
			if err := s.Validate(); err != nil {
				t.Fatal(err)
			}
			c.Access()
			c.Warnings()
			_, _ = c.Plan(c.Questions(3)[0], 1, 3) // must not panic
		}
	})
}
