package project

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"trial/host/kafkaenv"
	"trial/internal/data/xslices"
)

// User is a user of the brokers, with its password for PLAIN or for SCRAM.
type User struct {
	Name, Password string
	Scram          bool
}

// addUsers adds the users of a broker's variables and JAAS file. Settings that cannot be read add none.
func (c *Cluster) addUsers(s *Service) {
	readFile := func(name string) ([]byte, error) {
		text, ok := (&script{service: s}).read(name)
		if !ok {
			return nil, fs.ErrNotExist
		}
		return []byte(text), nil
	}
	n, err := kafkaenv.Translate(kafkaenv.Container{Env: s.Environment.ToMapping().Values(), Hostname: s.Name, ReadFile: readFile})
	if err != nil {
		return
	}
	for _, u := range n.PlainUsers() {
		c.Users = xslices.AppendNew(c.Users, User{u.Name, u.Password, false})
	}
	for _, u := range n.Credentials {
		c.Users = xslices.AppendNew(c.Users, User{u.Name, u.Password, true})
	}
}

// scramCredential matches a credential of kafka-configs and of kafka-storage.
var scramCredential = regexp.MustCompile(`SCRAM-SHA-\d+=\[(?:[^\]]*?\bname="?([^,"\]]+))?[^\]]*?\bpassword="?([^,"\]]+)`)

// noteUsers notes the users of SCRAM that the arguments of a tool create. It reports whether there are any.
func (x *script) noteUsers(args []string) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	found := scramCredential.FindAllStringSubmatch(strings.Join(args, " "), -1)
	for _, m := range found {
		name := m[1]
		if i := slices.IndexFunc(args, func(arg string) bool { return arg == "--entity-name" || arg == "--user" }); i >= 0 && i+1 < len(args) {
			name = args[i+1]
		}
		x.cluster.Users = xslices.AppendNew(x.cluster.Users, User{name, m[2], true})
	}
	return len(found) > 0
}
