package oci

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
)

// flag is a value of a key of build, as the command build takes it.
type flag struct{ key, text string }

var (
	// ofBuildKit are the keys that Docker's legacy builder refuses.
	ofBuildKit = []string{"secrets", "ssh", "additional_contexts", "no_cache_filter", "entitlements", "privileged"}
	// ofDocker are the keys for which Podman and Buildah have no flag, or one with other values.
	ofDocker = []string{"cache_from", "no_cache_filter", "entitlements", "privileged"}
)

func (m *MoreKeys) flags() (list []flag) {
	add := func(key, name string, values ...string) {
		for _, value := range slices.Sorted(slices.Values(values)) {
			list = append(list, flag{key, "--" + name + "=" + value})
		}
	}
	addIf := func(given bool, key, text string) {
		if given {
			list = append(list, flag{key, text})
		}
	}
	for _, secret := range m.Secrets {
		from := "env=" + secretVariable(secret.Source)
		if file := m.Sources[secret.Source].File; file != "" {
			from = "src=" + file
		}
		add("secrets", "secret", "id="+cmp.Or(secret.Target, secret.Source)+","+from)
	}
	var limits []string
	for name, l := range m.Ulimits {
		limits = append(limits, fmt.Sprintf("%s=%d:%d", name, cmp.Or(l.Single, l.Soft), cmp.Or(l.Single, l.Hard)))
	}
	add("ulimits", "ulimit", limits...)
	add("ssh", "ssh", m.sshKeys()...)
	add("additional_contexts", "build-context", m.AdditionalContexts.Values()...)
	add("extra_hosts", "add-host", m.ExtraHosts.AsList(":")...)
	add("labels", "label", m.Labels.AsList()...)
	add("tags", "tag", m.Tags...)
	add("cache_from", "cache-from", m.CacheFrom...)
	add("no_cache_filter", "no-cache-filter", m.NoCacheFilter...)
	add("entitlements", "allow", m.Entitlements...)
	addIf(m.Privileged, "privileged", "--allow=security.insecure")
	addIf(m.Network != "" && m.Network != "default", "network", "--network="+m.Network)
	addIf(m.ShmSize != 0, "shm_size", fmt.Sprintf("--shm-size=%d", m.ShmSize))
	addIf(m.NoCache, "no_cache", "--no-cache")
	addIf(m.Pull, "pull", "--pull")
	return list
}

// withFlags runs the command build for each step.
func (x *builder) withFlags(ctx context.Context, steps []step) error {
	for _, s := range steps {
		s.linkServices(func(tag string) string { return "docker-image://" + tag })
		args, needBuildKit := x.arguments(s)
		c := call{stdin: s.Inline, env: s.More.secretValues()}
		doubtful := x.legacy && needBuildKit != nil
		if doubtful && os.Getenv(buildKitVariable) == "" { // Docker 20.10 has BuildKit, but not as its default
			c.env = append(c.env, buildKitVariable+"=1")
		}
		err := x.run(ctx, c, args...)
		if err != nil && doubtful {
			return fmt.Errorf("%w\nthe build has %s; for that, use Docker 23 or newer with Buildx, and without %s=0",
				err, strings.Join(needBuildKit, ", "), buildKitVariable)
		} else if err != nil {
			return err
		}
	}
	return nil
}

// arguments returns the command line of a step, and its keys that need BuildKit.
func (x *builder) arguments(s step) (args, needBuildKit []string) {
	args = slices.Clone(x.build)
	add := func(flag, value string) {
		if value != "" {
			args = append(args, "--"+flag+"="+value)
		}
	}
	if x.name == "docker" && !x.legacy { // with a builder in a container, the tag would stay with an older image
		args = append(args, "--load")
	}
	if s.Inline != "" {
		s.Dockerfile = "-"
	}
	add("ignorefile", s.ignoreFile)
	add("file", s.Dockerfile)
	add("target", s.Target)
	add("tag", s.tag)
	for _, arg := range s.Args {
		add("build-arg", arg)
	}
	for _, f := range s.More.flags() {
		if x.name != "docker" && slices.Contains(ofDocker, f.key) {
			fmt.Fprintf(x.store.Progress, "%s builds without build.%s, which needs Docker\n", x.name, f.key)
			continue
		}
		args = append(args, f.text)
		if slices.Contains(ofBuildKit, f.key) {
			needBuildKit = append(needBuildKit, f.key)
		}
	}
	return append(args, s.Context), slices.Compact(needBuildKit)
}
