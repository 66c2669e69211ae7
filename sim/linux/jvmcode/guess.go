package jvmcode

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	runtimeClass = regexp.MustCompile(`^(javax?|jdk|sun|com[./]sun|kotlin|scala|clojure|groovy)[./]`)
	libraryClass = regexp.MustCompile(strings.ReplaceAll(`^(jakarta|kotlinx|reactor|akka|zio|cats|fs2|kafka/(server|tools|admin|utils|Kafka)|okhttp3|okio|redis|lombok|ch/qos|`+
		`net/jpountz|com/(zaxxer|mysql|mongodb|google|fasterxml|typesafe|github/luben)|`+
		`org/(apache|springframework|postgresql|hibernate|eclipse|jboss|rocksdb|slf4j|xerial|junit|gradle|codehaus|jetbrains|testcontainers)|`+
		`io/(netty|vertx|quarkus|smallrye|micronaut|micrometer|grpc|lettuce|confluent|debezium|strimzi|apicurio|opentelemetry))(/|$)|`+
		`/(shaded?|shadow|repackaged|relocated)/`, "/", "[./]"))
)

// IsRuntime reports whether a class belongs to the runtime of a language. Its name has dots or slashes, and may go on with a method.
func IsRuntime(class string) bool { return runtimeClass.MatchString(class) }

// IsLibrary reports whether a class belongs to a well-known library.
func IsLibrary(class string) bool { return libraryClass.MatchString(class) }

func isForeign(class string) bool { return IsRuntime(class) || IsLibrary(class) }

// projectOf returns the package that has the project of a main class, with a slash: com/acme/billing/ for com/acme/billing/app/Main,
// and billing/ for billing/app/Main.
func projectOf(main string) string {
	parts := strings.Split(path.Dir(main), "/")
	n := 1
	if len(parts[0]) == 2 || slices.Contains([]string{"com", "org", "net", "dev", "edu", "gov"}, parts[0]) {
		n = 3
	}
	if len(parts) > 1 && (parts[1] == "github" || parts[1] == "gitlab" || parts[1] == "co") {
		n++
	}
	return path.Join(parts[:min(n, len(parts))]...) + "/"
}

// guess returns a function that reports whether a class of a root seems to be the user's.
func (p *classPath) guess(r root) func(class string) bool {
	if isForeign(p.main) && !r.isOutput { // Kafka Connect, Flink, or a tool
		return func(string) bool { return false }
	}
	hasMain := slices.Contains(r.classes, p.main)
	if (r.isOutput || hasMain) && !slices.ContainsFunc(r.classes, isForeign) {
		return func(string) bool { return true }
	}
	// The root is a library, a shaded jar, or another module of the project.
	project := projectOf(p.main)
	return func(class string) bool {
		return (strings.HasPrefix(class, project) || hasMain && !strings.Contains(class, "/")) && !isForeign(class)
	}
}
