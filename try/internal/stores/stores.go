// Package stores has the commands that print all rows of a database with its own client, and parses their output.
//
// A command is a script for sh that runs on the machine of the server. It takes the credentials from the variables of the official
// images and of Bitnami's. Not here: running it.
package stores

import (
	"embed"
	"encoding/json"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Kind is a kind of database. It is also the name of its script.
type Kind string

// The kinds. MySQL includes MariaDB, and Redis includes Valkey.
const (
	PostgreSQL Kind = "postgresql"
	MySQL      Kind = "mysql"
	MongoDB    Kind = "mongodb"
	Redis      Kind = "redis"
	SQLite     Kind = "sqlite"
)

// servers has the kinds by the name of their program. Debian's redis-server is a link to redis-check-rdb.
var servers = map[string]Kind{
	"postgres": PostgreSQL, "mysqld": MySQL, "mariadbd": MySQL, "mongod": MongoDB,
	"redis-server": Redis, "redis-check-rdb": Redis, "valkey-server": Redis, "valkey-check-rdb": Redis,
}

//go:embed *.sh
var scripts embed.FS

// Store is a database on a machine.
type Store struct {
	Kind    Kind
	Program string // the path of the server; its clients are often beside it
	Port    int    // 0 for the default
	// Detail is the password in the command of Redis, or the file of SQLite.
	Detail string
}

// Server returns the database whose server is among the programs of a machine. command and port are those of its service.
func Server(programs, command []string, port int) (s Store, found bool) {
	i := slices.IndexFunc(programs, func(p string) bool { return servers[path.Base(p)] != "" })
	if i < 0 {
		return s, false
	}
	s = Store{Kind: servers[path.Base(programs[i])], Program: programs[i], Port: port}
	for _, words := range [][]string{strings.Fields(strings.Join(command, " ")), command} {
		if at := slices.Index(words, "--requirepass") + 1; at > 0 && at < len(words) {
			s.Detail = strings.Trim(words[at], `"'`)
		}
	}
	return s, true
}

// SQLiteHeader is the beginning of each database file of SQLite.
const SQLiteHeader = "SQLite format 3\x00"

// Dump returns the command that prints all rows.
func (s Store) Dump() []string { return s.command("dump") }

// HasSQL reports whether Statement works.
func (s Store) HasSQL() bool { return s.Kind == PostgreSQL || s.Kind == MySQL }

// Statement returns the command that executes SQL. Without a name, the database is the one in the server's variables.
func (s Store) Statement(database, sql string) []string { return s.command("statement", database, sql) }

func (s Store) command(call ...string) []string {
	common, _ := scripts.ReadFile("common.sh")
	own, _ := scripts.ReadFile(string(s.Kind) + ".sh")
	port := ""
	if s.Port != 0 {
		port = strconv.Itoa(s.Port)
	}
	return append([]string{"sh", "-c", string(common) + string(own) + `"$@"`, string(s.Kind), path.Dir(s.Program), port, s.Detail}, call...)
}

// Row is a row of a table, a document of a collection, or an element of a key of Redis.
type Row struct {
	Table string // for Redis, the key
	JSON  string
}

// typedNumber matches a number in MongoDB's Extended JSON.
var typedNumber = regexp.MustCompile(`\{"\$number(?:Int|Long|Double|Decimal)":"(-?\d[\d.eE+-]*)"\}`)

// Rows parses the output of Dump: a line "# NAME" begins a table, and each row is a line of JSON.
func Rows(lines []string) (rows []Row) {
	table := ""
	for _, line := range lines {
		if name, ok := strings.CutPrefix(line, "# "); ok {
			table = name
		} else if table != "" && json.Valid([]byte(line)) {
			rows = append(rows, Row{table, typedNumber.ReplaceAllString(line, "$1")})
		}
	}
	return rows
}
