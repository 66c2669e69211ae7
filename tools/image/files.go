package main

import (
	"archive/tar"
	"maps"
	"slices"

	"trial/tools/image/toolbox/commands"
)

// user is the id of appuser, as in the well-known images. Its files belong to group 0, so that
// they can be written with any id that OpenShift assigns.
const user = 1000

// dataDir is the default of log.dirs. Package kafkaenv knows this path, too.
const dataDir = "/var/lib/kafka/data"

// entry is a file, a directory or a link. Missing parent directories belong to root.
type entry struct {
	path  string
	kind  byte
	mode  int64
	owner int
	data  []byte
	link  string
}

func file(path string, mode int64, data []byte) entry {
	return entry{path: path, kind: tar.TypeReg, mode: mode, data: data}
}

func link(path, to string) entry {
	return entry{path: path, kind: tar.TypeSymlink, mode: 0o777, link: to}
}

// script returns a script of the user. Testcontainers modules edit the scripts before they run them.
func script(path, body string) entry {
	return entry{path: path, kind: tar.TypeReg, mode: 0o775, owner: user, data: []byte("#!/bin/bash\n" + body)}
}

// writable are the directories of the user.
var writable = []string{
	"/home/appuser", "/etc/kafka", "/etc/kafka/docker", "/etc/kafka/secrets", "/etc/confluent/docker", "/mnt/shared/config",
	"/opt/kafka", "/opt/kafka/config", "/var/lib/kafka", dataDir,
	"/bitnami/kafka", "/bitnami/kafka/data", // a new volume gets the owner of its mount point
}

// startScripts returns the scripts in the directory of apache/kafka or of confluentinc/cp-kafka. Only launch
// has work to do; the others exist because start scripts of users call them or add lines to them.
func startScripts(dir string) []entry {
	return []entry{
		script(dir+"/run", `for variable in "$@"; do export "$variable"; done
. `+dir+`/bash-config
. `+dir+`/configure
. `+dir+`/ensure
. `+dir+`/launch
`),
		script(dir+"/bash-config", "set -o nounset -o errexit\n"),
		script(dir+"/configureDefaults", "# simrun container sets the defaults.\n"),
		script(dir+"/configure", "# simrun container reads the variables.\n"),
		script(dir+"/ensure", "# simrun container checks and formats the data directory.\n"),
		script(dir+"/launch", `if [ -f `+commands.FormatFile+` ]; then . `+commands.FormatFile+`; fi
exec simrun container
`),
	}
}

// systemFiles returns everything except simrun and the licenses.
func systemFiles(toolbox []byte) []entry {
	list := []entry{
		file("/usr/bin/toolbox", 0o755, toolbox),
		link("/bin", "usr/bin"),
		link("/sbin", "usr/sbin"),
		link("/opt/bitnami/kafka/bin", "../../kafka/bin"),
		{path: "/usr/sbin", kind: tar.TypeDir, mode: 0o755},
		{path: "/tmp", kind: tar.TypeDir, mode: 0o1777},
		{path: "/var/tmp", kind: tar.TypeDir, mode: 0o1777},
		{path: "/root", kind: tar.TypeDir, mode: 0o700},
		file("/etc/passwd", 0o644, []byte("root:x:0:0:root:/root:/bin/sh\nappuser:x:1000:1000::/home/appuser:/bin/bash\n")),
		file("/etc/group", 0o644, []byte("root:x:0:\nappuser:x:1000:\n")),
		file("/etc/nsswitch.conf", 0o644, []byte("hosts: files dns\n")),
	}
	for _, dir := range writable {
		list = append(list, entry{path: dir, kind: tar.TypeDir, mode: 0o775, owner: user})
	}
	for _, name := range slices.Sorted(maps.Keys(commands.System)) {
		list = append(list, link("/usr/bin/"+name, "toolbox"))
	}
	for _, name := range slices.Sorted(maps.Keys(commands.Kafka)) {
		list = append(list, link("/usr/bin/"+name, "toolbox"), link("/opt/kafka/bin/"+name+".sh", "../../../usr/bin/toolbox"))
	}
	return slices.Concat(list, startScripts("/etc/kafka/docker"), startScripts("/etc/confluent/docker"))
}

// trialFiles returns the files that change with each version.
func trialFiles(p *programs) []entry {
	list := []entry{file("/usr/bin/simrun", 0o755, p.simrun)}
	for _, name := range slices.Sorted(maps.Keys(p.licenses)) {
		list = append(list, file("/usr/share/doc/trial/"+name, 0o644, p.licenses[name]))
	}
	return list
}
