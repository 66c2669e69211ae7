package wiretap

import (
	"regexp"
	"slices"
	"strings"
)

// The databases whose protocols the tap reads.
const (
	postgresName = "PostgreSQL"
	mysqlName    = "MySQL"
	redisName    = "Redis"
)

// form decides which errors a statement can get. It is 0 for one that never fails here, such as BEGIN, ROLLBACK, SET or a ping.
type form uint8

const (
	querying form = 1 << iota
	locking       // SELECT FOR UPDATE
	adding        // a write that needs space
	removing
	committing
	comparing // EXEC after WATCH

	writing = adding | removing
	working = querying | locking | writing
)

// StoreError is an error with which a database fails one correct statement, while the connection stays open.
type StoreError struct {
	Name string // as in faults
	// Conditional says that the error needs something that Trial does not check, such as an isolation level.
	Conditional bool

	product   string
	of        form
	state     string // SQLSTATE
	number    int    // of MySQL
	message   string
	waits     bool // the server needs some time to raise it
	rollsBack bool // MySQL ends the transaction, and not only the statement
}

// storeErrors has the errors that are transient, or that an operator can clear. Violated constraints are missing, because they
// would claim something about the data. The first row that fits a statement is its usual error.
var storeErrors = []StoreError{
	{Name: "deadlock", product: postgresName, of: locking | writing | committing, state: "40P01", message: "deadlock detected", waits: true},
	{Name: "timeout", product: postgresName, of: working, state: "57014", message: "canceling statement due to statement timeout", waits: true},
	{Name: "lock-timeout", product: postgresName, of: working, state: "55P03", message: "canceling statement due to lock timeout", waits: true},
	{Name: "read-only", product: postgresName, of: locking | writing, state: "25006", message: "cannot execute this statement in a read-only transaction"},
	{Name: "disk-full", product: postgresName, of: adding, state: "53100", message: "could not extend file: No space left on device"},
	{Name: "out-of-memory", product: postgresName, of: working, state: "53200", message: "out of memory"},
	{Name: "conflict", product: postgresName, of: working | committing, state: "40001", Conditional: true, waits: true,
		message: "could not serialize access due to read/write dependencies among transactions"},

	{Name: "deadlock", product: mysqlName, of: locking | writing | committing, state: "40001", number: myDeadlock, waits: true, rollsBack: true,
		message: "Deadlock found when trying to get lock; try restarting transaction"},
	{Name: "timeout", product: mysqlName, of: querying, state: "HY000", number: 3024, waits: true,
		message: "Query execution was interrupted, maximum statement execution time exceeded"},
	{Name: "timeout", product: mysqlName, of: locking | writing, state: "70100", number: 1317, message: "Query execution was interrupted", waits: true},
	{Name: "lock-timeout", product: mysqlName, of: working, state: "HY000", number: 1205, message: "Lock wait timeout exceeded; try restarting transaction", waits: true},
	{Name: "read-only", product: mysqlName, of: locking | writing, state: "HY000", number: 1290,
		message: "The MySQL server is running with the --read-only option so it cannot execute this statement"},
	{Name: "disk-full", product: mysqlName, of: adding, state: "HY000", number: 1114, message: "The table is full"},

	{Name: "out-of-memory", product: redisName, of: adding, message: "OOM command not allowed when used memory > 'maxmemory'."},
	{Name: "read-only", product: redisName, of: writing, message: "READONLY You can't write against a read only replica."},
	{Name: "disk-full", product: redisName, of: writing, message: "MISCONF Errors writing to the AOF file: No space left on device"},
	{Name: "busy", product: redisName, of: working | committing, message: "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE."},
	{Name: "loading", product: redisName, of: working | committing, message: "LOADING Redis is loading the dataset in memory"},
	{Name: "conflict", product: redisName, of: comparing, Conditional: true},
}

// waitSeconds is the time of an error that waits. It also slows down a client that retries without a pause.
const waitSeconds = "0.1"

// StoreErrorNames returns the names of the errors of all databases.
func StoreErrorNames() (names []string) {
	for _, e := range storeErrors {
		if !slices.Contains(names, e.Name) {
			names = append(names, e.Name)
		}
	}
	return names
}

// Errors returns those that the statement can get, the usual one first.
func (s *Statement) Errors() (list []StoreError) {
	f := s.form()
	for _, e := range storeErrors {
		if e.product == s.product && e.of&f != 0 {
			list = append(list, e)
		}
	}
	return list
}

var (
	// preamble matches the comments and the commands before the work of a query, as in "BEGIN; INSERT".
	preamble   = regexp.MustCompile(`(?is)^(\s+|/\*.*?\*/|--[^\n]*|(begin|start|savepoint|release|rollback|set)\b([^;']|'[^']*')*;)*`)
	commitSQL  = regexp.MustCompile(`(?i)^(commit|end)(\s+(work|transaction))?\s*(;|$)`)
	readingSQL = regexp.MustCompile(`(?is)^\(*(select|with)\b.*(\bfrom\b|\w\()`)
	lockingSQL = regexp.MustCompile(`(?i)\bfor\s+(no\s+key\s+|key\s+)?(update|share)\b`)
	deleteSQL  = regexp.MustCompile(`(?i)^delete\b`)
	// sessionSQL matches the queries with which drivers and pools look after their connections.
	sessionSQL = regexp.MustCompile(`(?i)^select\s+(@@|pg_catalog\.|pg_advisory_unlock|release_lock|set_config|current_|version\(|database\(|last_insert_id)`)
)

// The commands of Redis by their forms. All others count as reads, because each command can get the errors of a read.
var (
	redisSession = strings.Fields(`MULTI DISCARD WATCH UNWATCH PING ECHO SELECT INFO CLIENT HELLO AUTH QUIT RESET COMMAND CONFIG CLUSTER SCRIPT READONLY`)
	redisAdds    = strings.Fields(`SET SETNX SETEX PSETEX MSET MSETNX GETSET APPEND SETBIT SETRANGE INCR INCRBY INCRBYFLOAT DECR DECRBY HSET HSETNX HMSET HINCRBY
		HINCRBYFLOAT SADD ZADD ZINCRBY LPUSH RPUSH LPUSHX RPUSHX LSET LINSERT LMOVE BLMOVE RPOPLPUSH BRPOPLPUSH XADD PFADD GEOADD COPY`)
	redisRemoves = strings.Fields(`DEL UNLINK GETDEL GETEX EXPIRE PEXPIRE EXPIREAT PEXPIREAT PERSIST RENAME RENAMENX HDEL SREM SPOP SMOVE ZREM ZPOPMIN ZPOPMAX
		ZREMRANGEBYSCORE ZREMRANGEBYRANK LPOP RPOP BLPOP BRPOP LREM LTRIM XACK XDEL XTRIM XREADGROUP XCLAIM XAUTOCLAIM`)
)

// split returns the preamble of SQL, and the rest.
func (s *Statement) split() (before, work string) {
	before = preamble.FindString(s.Text)
	return before, s.Text[len(before):]
}

func (s *Statement) form() form {
	if s.product == redisName {
		return s.redisForm()
	}
	switch _, work := s.split(); {
	case commitSQL.MatchString(work):
		return committing
	case deleteSQL.MatchString(work):
		return removing
	case s.Writes:
		return adding
	case !readingSQL.MatchString(work) || sessionSQL.MatchString(work):
		return 0
	case lockingSQL.MatchString(work):
		return locking
	}
	return querying
}

func (s *Statement) redisForm() form {
	switch {
	case s.Text == "EXEC" && s.watches:
		return committing | comparing
	case s.Text == "EXEC":
		return committing
	case s.script != 0:
		return s.script
	}
	return commandForm(s.Text)
}

func commandForm(name string) form {
	switch {
	case slices.Contains(redisSession, name):
		return 0
	case slices.Contains(redisAdds, name):
		return adding
	case slices.Contains(redisRemoves, name):
		return removing
	}
	return querying
}

// leadingNames matches up to five keywords and names. They end before the first value.
var leadingNames = regexp.MustCompile("^(\\s*[\\pL_*\"`][\\pL\\w.\"`]*){1,5}")

// Kind returns the first words of a statement, such as "update stock set amount". They do not depend on its values.
func (s *Statement) Kind() string {
	_, work := s.split()
	return strings.Join(strings.Fields(leadingNames.FindString(strings.TrimLeft(work, "("))), " ")
}

// betweenPhrases matches the values, the comments and the separators of SQL.
var betweenPhrases = regexp.MustCompile(sqlText.String() + `|[$-]?\b\d[\w.]*|[?,;(){}]`)

// Phrases returns the last words before each value or separator. They tell statements of one Kind apart. A long batch has none.
func (s *Statement) Phrases() (list []string) {
	const longestText, mostWords = 4000, 5
	if len(s.Text) > longestText {
		return nil
	}
	_, work := s.split()
	for _, part := range betweenPhrases.Split(work, -1) {
		words := strings.Fields(part)
		if phrase := strings.Join(words[max(len(words)-mostWords, 0):], " "); len(words) > 1 && !slices.Contains(list, phrase) {
			list = append(list, phrase)
		}
	}
	return list
}
