package commands

import (
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"os"
	"os/signal"
	"regexp"
	"strings"
	"syscall"

	"mvdan.cc/sh/v3/syntax"
)

// FormatFile has the cluster id and the users of kafka-storage format, as variables for the script launch.
// The broker formats its data directory itself.
const FormatFile = "/var/lib/kafka/format.sh"

// storage is kafka-storage with the commands random-uuid and format.
func storage(args []string) error {
	f := newFlags("kafka-storage")
	id := f.StringP("cluster-id", "t", "", "id of the cluster, unless CLUSTER_ID is set")
	scram := f.StringArrayP("add-scram", "S", nil, "a user, as in SCRAM-SHA-512=[name=alice,password=secret]")
	again := f.BoolP("ignore-formatted", "g", false, "succeed if the command has run before")
	f.StringP("config", "c", "", "not read: the configs are in variables")
	f.BoolP("standalone", "s", false, "has no effect")
	if err := f.parse(args); err != nil {
		return err
	}
	switch {
	case f.NArg() == 1 && f.Arg(0) == "random-uuid":
		fmt.Println(randomUUID())
		return nil
	case f.NArg() != 1 || f.Arg(0) != "format" || *id == "":
		return errors.New("this kafka-storage has only the commands random-uuid and format -t ID")
	}
	script, err := formatScript(*id, *scram)
	if err != nil {
		return err
	}
	if _, err := os.Stat(FormatFile); err == nil {
		if *again {
			return nil
		}
		return errors.New("the log directory is already formatted; use --ignore-formatted")
	}
	return os.WriteFile(FormatFile, []byte(script), 0o600)
}

// randomUUID returns an id that does not start with a dash (Uuid.randomUuid).
func randomUUID() string {
	for {
		var id [16]byte
		_, _ = rand.Read(id[:]) // never fails, as its documentation says
		if text := base64.RawURLEncoding.EncodeToString(id[:]); text[0] != '-' {
			return text
		}
	}
}

// scramUser matches a value of --add-scram. The number of iterations is ignored.
var scramUser = regexp.MustCompile(`^SCRAM-SHA-(?:256|512)=\[(?:iterations=\d+,)?name="?([^":,\n]+)"?(?:,iterations=\d+)?,password=(?:"(.+)"|(.+?))(?:,iterations=\d+)?\]$`)

// formatScript returns the content of FormatFile.
func formatScript(id string, scram []string) (string, error) {
	var users []string
	for _, text := range scram {
		m := scramUser.FindStringSubmatch(text)
		if m == nil {
			return "", errors.New("--add-scram: write SCRAM-SHA-512=[name=alice,password=secret]")
		}
		users = append(users, m[1]+":"+m[2]+m[3]+"\n")
	}
	quotedID, err1 := syntax.Quote(id, syntax.LangBash)
	quotedUsers, err2 := syntax.Quote(strings.Join(users, ""), syntax.LangBash)
	return fmt.Sprintf("if [ -z \"${CLUSTER_ID-}\" ]; then export CLUSTER_ID=%s; fi\nexport SIMRUN_FORMAT_USERS=%s\n", quotedID, quotedUsers), errors.Join(err1, err2)
}

var clientPort = regexp.MustCompile(`(?m)^\s*clientPort\s*=\s*(\d+)`)

// zooKeeperPort is zookeeper-server-start. It only opens the port, for which Testcontainers for Node waits.
func zooKeeperPort(args []string) error {
	if len(args) != 1 {
		return errors.New("name the file zookeeper.properties")
	}
	text, err := os.ReadFile(args[0])
	if err != nil {
		return err
	}
	m := clientPort.FindSubmatch(text)
	if m == nil {
		return fmt.Errorf("%s has no clientPort", args[0])
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM, syscall.SIGINT)
	l, err := net.Listen("tcp", ":"+string(m[1]))
	if err != nil {
		return err
	}
	fmt.Printf("This image has no ZooKeeper. Port %s accepts connections and closes them.\n", m[1])
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			_ = conn.Close()
		}
	}()
	<-stop
	return l.Close()
}
