package configfile

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/magiconair/properties"

	"trial/internal/file/textfile"
)

// provider returns the value of a placeholder.
type provider func(path, key string) (string, error)

// errNoValue is the error for a placeholder with which Kafka starts nevertheless.
var errNoValue = errors.New("has no value")

func noValue(why string) error { return fmt.Errorf("%w: %s", errNoValue, why) }

const kafkaPackage = "org.apache.kafka.common.config.provider."

// newProviders returns the providers that the configs define, by name.
func newProviders(set map[string]string, lookupEnv func(string) (string, bool)) (map[string]provider, error) {
	all := map[string]provider{}
	for name := range strings.SplitSeq(set[providersConfig], ",") {
		if name = strings.TrimSpace(name); name == "" {
			continue
		}
		prefix := providersConfig + "." + name + "."
		var err error
		param := prefix + "param.allowed.paths"
		var allowed allowedPaths
		switch class := strings.TrimSpace(set[prefix+"class"]); class {
		case kafkaPackage + "EnvVarConfigProvider":
			param = prefix + "param.allowlist.pattern"
			all[name], err = newEnvProvider(cmp.Or(set[param], ".*"), lookupEnv)
		case kafkaPackage + "FileConfigProvider":
			allowed, err = newAllowedPaths(set[param])
			all[name] = allowed.property
		case kafkaPackage + "DirectoryConfigProvider":
			allowed, err = newAllowedPaths(set[param])
			all[name] = allowed.content
		case "":
			all[name] = func(_, _ string) (string, error) { return "", noValue(prefix + "class is missing") }
		default: // it does no harm while no placeholder uses it
			all[name] = func(_, _ string) (string, error) {
				return "", fmt.Errorf("this broker cannot load the Java class %q; it has EnvVarConfigProvider, FileConfigProvider and DirectoryConfigProvider of %s",
					class, strings.TrimSuffix(kafkaPackage, "."))
			}
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", param, err)
		}
	}
	return all, nil
}

// newEnvProvider returns the provider of the variables whose whole names match a pattern.
func newEnvProvider(pattern string, lookupEnv func(string) (string, bool)) (provider, error) {
	allowed, err := regexp.Compile(pattern)
	if err != nil {
		return nil, err
	}
	allowed.Longest()
	return func(path, key string) (string, error) {
		value, ok := lookupEnv(key)
		switch {
		case path != "":
			return "", errors.New("the provider of variables takes no path: write ${env:NAME}, without a default")
		case allowed.FindString(key) != key:
			return "", noValue("allowlist.pattern does not match the variable")
		case !ok:
			return "", noValue("the variable is not set")
		}
		return value, nil
	}, nil
}

// allowedPaths are the files and directories that a provider may read, without symbolic links; empty: all.
type allowedPaths []string

func newAllowedPaths(list string) (all allowedPaths, err error) {
	for path := range strings.SplitSeq(list, ",") {
		if path = strings.TrimSpace(path); path == "" {
			continue
		}
		if !filepath.IsAbs(path) {
			return nil, fmt.Errorf("%q is not an absolute path", path)
		}
		if path, err = filepath.EvalSymlinks(path); err != nil {
			return nil, err
		}
		all = append(all, path)
	}
	return all, nil
}

// maxFile is the size limit of a file for a provider.
const maxFile = 1 << 20

// read reads a file. Neither .. nor a symbolic link leads out of the allowed paths.
func (a allowedPaths) read(path string) ([]byte, error) {
	if len(a) > 0 {
		if target, err := filepath.EvalSymlinks(path); err == nil { // else Open reports the error
			path = target
		}
		if !slices.ContainsFunc(a, func(dir string) bool { rel, err := filepath.Rel(dir, path); return err == nil && filepath.IsLocal(rel) }) {
			return nil, noValue("the file is not in allowed.paths")
		}
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxFile+1))
	if len(data) > maxFile {
		return nil, fmt.Errorf("the file has more than %d bytes", maxFile)
	}
	return data, err
}

// property returns a value from a properties file. Unlike a server.properties, the file is in UTF-8.
func (a allowedPaths) property(path, key string) (string, error) {
	if path == "" {
		return "", noValue("write a path and a key, as in ${file:/etc/kafka/secrets.properties:password}")
	}
	data, err := a.read(path)
	if err != nil {
		return "", err
	}
	set, err := parse(path, data, properties.UTF8)
	if value, ok := set[key]; ok || err != nil {
		return value, err
	}
	return "", noValue("the file has no such key")
}

// content returns the content of the file with the name key in a directory.
func (a allowedPaths) content(dir, key string) (string, error) {
	if dir == "" || key != filepath.Base(key) {
		return "", noValue("write a directory and the name of a file in it, as in ${directory:/run/secrets:password}")
	}
	path := filepath.Join(dir, key)
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return "", noValue("the directory has no such file")
	}
	data, err := a.read(path)
	if err != nil {
		return "", err
	}
	return textfile.UTF8(string(data))
}
