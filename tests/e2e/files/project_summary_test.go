package files

import (
	"fmt"
	"strings"
	"testing"

	"trial/sim/service/project"
)

func TestWhatIsAcceptedIsSimulatedOrNamed(t *testing.T) {
	for keys, want := range map[string]string{
		"hostname: h, tmpfs: [/a, '/b:rw,mode=770,uid=5'], pull_policy: missing, extra_hosts: ['host.docker.internal:host-gateway']": "",
		"build: {ssh: [a=/key], network: host, cache_to: [a], platforms: [linux/s390x]}, pid: host":                                  "build.cache_to (x), build.platforms (x), pid (x)",
		"tmpfs: '/a:size=1m,noexec'":                                                            "the option noexec of tmpfs (x), the option size of tmpfs (x)",
		"volumes: [{type: tmpfs, target: /a, tmpfs: {size: 1m}}]":                               "the option size of tmpfs (x)",
		"volumes: [{type: image, source: i, target: /a}]":                                       "volumes of the type image (x)",
		"volumes: [{type: volume, source: v, target: /a, volume: {nocopy: true, subpath: b}}]":  "volume.nocopy (x), volume.subpath (x)",
		"volumes: ['./a:/a:ro']":                                                                "write protection of read-only volumes (x)",
		"volumes: ['filled:/a']":                                                                "the content of the volume filled (x)",
		"pull_policy: always, domainname: d, deploy: {mode: global}":                            "deploy.mode (x), domainname (x), pull_policy (x)",
		"extra_hosts: ['host.docker.internal:192.0.2.1']":                                       "extra_hosts (x)",
		"networks: {default: {aliases: [a], interface_name: net0, mac_address: '2:0:0:0:0:1'}}": "fixed addresses (x), networks.interface_name (x)",
	} {
		p := loadServices(t, "x: {image: x, "+keys+"}\nvolumes: {v: {}, filled: {external: true}}")
		if got := strings.Join(p.NotSimulated(), ", "); got != want {
			t.Errorf("%s: %q, want %q", keys, got, want)
		}
	}
}

func TestBothFormsOfTmpfsAreRead(t *testing.T) {
	p := loadServices(t, "x: {image: x, tmpfs: [/a/, '/b:mode=770,uid=5,gid=6'], volumes: [{type: tmpfs, target: /c, tmpfs: {mode: 0o700}}]}")
	if got, want := fmt.Sprint(p.Services[0].InMemory), fmt.Sprint([]project.Tmpfs{{Target: "/c", Mode: 0o700, UID: 0, GID: 0}, {Target: "/a", Mode: 0o1777, UID: 0, GID: 0}, {Target: "/b", Mode: 0o770, UID: 5, GID: 6}}); got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestServersThatCannotStartAreRefused(t *testing.T) {
	for line, refused := range map[string]bool{
		"mcr.microsoft.com/mssql/server:2022-latest":                          true,
		"mcr.microsoft.com/azure-sql-edge bash /init.sh":                      true,
		"mcr.microsoft.com/mssql/server sh -c sqlservr & sqlcmd -i a.sql":     true,
		"mcr.microsoft.com/mssql/server /opt/mssql-tools/bin/sqlcmd -i a.sql": false,
		"scylladb/scylla:6.2 --smp 1":                                         true,
		"scylladb/scylla --reactor-backend=epoll":                             false,
		"scylladb/scylla cqlsh db":                                            false,
		"shop/server":                                                         false,
	} {
		words := strings.Fields(line)
		if err := project.CheckImage(words[0], words[1:]); (err != nil) != refused {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestAScriptForTopicsMayBeAConfig(t *testing.T) {
	p := loadServices(t, `x: {image: apache/kafka, command: sh /init, configs: [init]}
configs: {init: {content: "test -f /init && kafka-topics.sh --create --topic a"}}`)
	if len(p.Cluster.Topics) != 1 {
		t.Error(p.Cluster.Topics)
	}
}
