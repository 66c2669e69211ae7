// Package spec (internal) describes a test: its cluster, services, workloads, guarantees and faults. It reads trial.yaml and the
// x-trial keys of a Compose file, validates flags and files, adds the defaults, and knows which variables are secrets.
// docs/reference/trial-file.md lists the keys, and this comment covers the edge cases. A file is one YAML document of
// at most 1 MiB.
//
// # Flags
//
// Repeating --faults adds kinds of faults, or later rounds of the same run. Repeating a flag such as --out or --load is
// an error. For a repeated setting such as --seed, the last value wins, and the pass is INCOMPLETE because the first
// was never tried.
//
// --in and --load-command replace the workloads. --key, --value, --load and --schema modify the workloads that --in
// selects, or the file's only workload. --rate applies to every workload, and --partitions to every topic. --promise
// replaces guarantees such as at-least-once and same-result. --out, --calls, --lines, --by, --as, --dead-letter,
// --within and --unless set the corresponding key in every guarantee that takes it.
//
// --in keeps the file's workload for that topic. Failing that, if the file has a single workload, its records and
// guarantees move to the new topic. --out, --calls and --lines need all guarantees to have the same outputs, and add
// at-least-once if the file has no per-record guarantee. --promise keeps the keys of the guarantees that it replaces;
// within, no-crash-loop and no-endless-rebalancing replace nothing.
//
// # Commands
//
// A list or a simple command runs without a shell, so * isn't expanded and the program receives signals directly. A
// command runs in sh if it has several commands, a redirection or $(...), or begins with exec or NAME=value. Trial
// inserts exec before the last command, unless the script has a trap. On a graceful shutdown, Trial first signals the
// commands that a shell is waiting for, and then the shell. In real time only the shell gets the signal. Lines that are
// indented or begin with - continue the first line.
//
// # Variables and secrets
//
// Values may use $NAME, ${NAME:-default}, ${NAME:?message} and ${NAME:+text}, and $$ is a dollar sign. An unset
// variable is empty and gives a note. In commands and health checks, $PORT, $ENDPOINT_URL, $HOSTNAME, $PWD, $USER, $TZ
// and the broker and registry variables take the instance's values. A name without a value in environment takes its
// value from the user's environment or .env.
//
// A variable is a secret if its name contains PASSWORD, SECRET, TOKEN, CREDENTIAL or JAAS, or ends in a word such as
// KEY, PASS or AUTH, unless it names a file or setting, as TOKEN_URL does. Secrets are also found in quotes, in URLs,
// alone in Base64, and in commands. A short number, a common word, and the name of a service, topic or program are
// hidden only beside the name of their variable or option; see internal/text/secret. A stored replay command includes the
// value of -e only if it is a word, number, path or address; otherwise it has -e NAME.
//
// Users in a Compose file come from a broker's JAAS settings, Bitnami's variables, and calls to kafka-configs or
// kafka-storage. Any other PLAIN user may send any password. For other SCRAM users, Trial searches the service's
// variables and arguments, and the small files and jar settings that it read from the host, but not images.
//
// # Startup
//
// An instance is ready when it runs, listens on its port and satisfies ready. A service with restart: "no" is a job
// unless it looks like a server: it has port, ready or healthcheck, another service awaits it with service_started, or
// it is the only reader of the workload. Without a health check, service_healthy waits for port and ready. A
// dependency's volumes are synced when it first becomes ready and healthy, so that a power failure can't undo its
// initialization, unless it is the store under test. An instance that a fault ended restarts under any policy.
//
// A job that the previous release lacks needs previous: {command: "true"}. A service with a strategy but no previous
// release is rolled out to the same release. TRIAL_IMAGES and run.json call the old image app.previous.
//
// From a manifest with several resources or containers, Trial picks the one named like the service, allowing a prefix
// or suffix. Without replicas it uses the autoscaler's minimum, or 1. A StatefulSet's hosts are NAME-0 and so on. They
// start in order, subject to podManagementPolicy, and the last is replaced first.
//
// # Images
//
// ENTRYPOINT, CMD, ENV, USER, WORKDIR, HEALTHCHECK, STOPSIGNAL and VOLUME apply as in Docker. A container sees only its
// image and mounts, and none of the user's variables. Without init the program is process 1, and receives only the
// signals that it handles.
//
//   - A bind-mounted directory is a volume that starts with the user's files. With :ro, writes succeed, but a restart
//     discards them. Without an image, a bind mount can't move files to another path.
//   - A tmpfs has no size limit, allows execution, and is writable by everyone unless it has a mode.
//   - Set-user-ID bits and file capabilities have no effect. Devices and pipes are omitted, and hard links become
//     separate files.
//   - A layer may hold 16 GB in a million files. The builder doesn't see Trial's own files, such as simrun-try.
//
// A pass is INCOMPLETE if Trial may have tested the wrong image: when no engine could run build and Trial used image
// instead, or when a stopped engine may hold another image of that name. run.json records each digest, and a replay
// reports a changed image.
//
// When simrun relaunches itself in a container, images are pulled and built outside it, and the container has no
// network. It can read the git repository and the files that the test names, and writes only to the current directory,
// the cache and the result directories. On Windows, use relative paths. Trial's image lacks curl and Python, so a
// workload command that needs them runs in a service's image. Set the workload's service key to get the same run as on
// a Linux host.
//
// # Compose projects
//
// Trial honours override files, include, extends, .env, COMPOSE_FILE and COMPOSE_PROFILES, and prints the keys that it
// doesn't simulate.
//
//   - One or two brokers become three. A larger cluster keeps its replication factors, as does a topic that the service
//     creates. A client too old for Kafka 4 needs --engine.
//   - Services reach each other by service name, container_name, hostname, aliases and links. The workload and local
//     programs reach published ports at localhost, and containers at host.docker.internal. Names of omitted services
//     resolve, but connections fail.
//   - A database with its data in a tmpfs is only partitioned, never crashed. One whose image is replaced by a command
//     is crashed only if it gets volumes. Such a command also drops the image's mounts and health check, but keeps
//     variables, names and ports.
//   - port defaults to the first of ports and expose. An instance that never listens there is ready after a minute. A
//     service without a port gets 30 seconds to join a group or exit before the workload starts.
//   - Compose services don't get Trial's broker and port variables. Topics default to num.partitions, and the grace
//     period to 10s.
//
// # Workload files and schemas
//
// Headers in a JSON Lines file may be an object, a list of {"key", "value"} objects or of pairs, or alternating names
// and values. A line that could be either a value or a record, such as {"timestamp": 1, "value": 21.5}, is rejected;
// wrap it as {"value": LINE}. Lines left over after the last round are sent without faults, up to 100,000 lines or an
// hour (ten minutes in real time). Unsent lines are a coverage gap.
//
// Schemas are registered as TOPIC-value and TOPIC-key. A field that the template omits takes its default or is
// generated (Avro), stays empty (Protobuf), or is generated if required (JSON Schema). Avro and JSON schemas must be
// single files, and a pattern needs examples or a template. Protobuf imports are relative to the schema's directory or
// one above it. In a generated record, the first string is {{id}}, later ones are {{key}}, and numbers are {{random}}.
// In the JSON view, unions have no wrapper, times are text, and Protobuf fields keep their declared names.
//
// # Varied input
//
// A varied record always fits its schema. Ids never vary, and codes such as EUR can only go missing. Outside JSON, only
// {{time}}, {{ms}} and {{random}} vary, and commands don't vary at all. A scenario has at most 48 varied records, drawn
// from at most 200 fields, 8 levels and 20 lines. --situations all and odd-input also send 9007199254740993, which a
// float can't represent, and remove fields that the schema doesn't declare optional.
//
// Varying a line of a file without placeholders, or removing a field that a guarantee names, is always advisory. After
// an advisory variation, sum and count pass with or without that record, a judge sees it as unacknowledged, and an
// always that uses inputs isn't checked. same-result skips the rows that a varied record may change.
//
// The memory scenario pads its records with spaces, up to 272 MB. A kill at the limit violates within-memory even if
// nothing is lost. The scenario misses an unbounded queue of parsed values, because those stay small.
//
// Not here: reading Compose files (project), and anything that happens in a run (world, load, effect, result).
package spec
