package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"

	"trial/tools/release/pack"
)

// checkVersion rejects a path or version that the go command cannot install.
func checkVersion(path, version string) error {
	if path == "" || version == "" {
		return errors.New("-module and -version are needed, as in -module example.test/kafka/trial -version v0.2.0")
	}
	if strings.Contains(path, "://") {
		return fmt.Errorf("-module %s: write it as users import it, without %s://", path, path[:strings.Index(path, "://")])
	}
	if err := module.CheckPath(path); err != nil {
		return fmt.Errorf("-module %s: %w; write an address, as in example.test/kafka/trial", path, errors.Unwrap(err))
	}
	if semver.Canonical(version) != version {
		return fmt.Errorf("-version %s: write v, three numbers with dots, and perhaps a pre-release, as in v0.2.0 or v0.2.0-rc.1", version)
	}
	if module.IsPseudoVersion(version) {
		return fmt.Errorf("-version %s: the go command makes such versions for commits without a tag; write one as v0.2.0", version)
	}
	prefix, major, _ := module.SplitPathVersion(path)
	if module.CheckPathMajor(version, major) == nil {
		return nil
	}
	if want := semver.Major(version); want != "v0" && want != "v1" {
		return fmt.Errorf("-version %s: the module path must end with /%s, as in -module %s/%s", version, want, prefix, want)
	}
	return fmt.Errorf("-version %s: the module path %s is for %s; use -module %s", version, path, strings.TrimLeft(major, "/."), prefix)
}

// parsePlatforms parses a list of platforms for which a release can be built. An empty one stands for all.
func parsePlatforms(list string) (chosen []pack.Platform, err error) {
	switch list {
	case "":
		return pack.Platforms, nil
	case "none":
		return nil, nil
	}
	for name := range strings.SplitSeq(list, ",") {
		i := slices.IndexFunc(pack.Platforms, func(p pack.Platform) bool { return p.String() == name })
		if i < 0 {
			return nil, fmt.Errorf("-platforms %q: known are %s", name, platformList(pack.Platforms, ", "))
		}
		if !slices.Contains(chosen, pack.Platforms[i]) {
			chosen = append(chosen, pack.Platforms[i])
		}
	}
	return chosen, nil
}

func platformList(platforms []pack.Platform, separator string) string {
	var names []string
	for _, p := range platforms {
		names = append(names, p.String())
	}
	return strings.Join(names, separator)
}
