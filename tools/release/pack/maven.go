package pack

import (
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
)

// The artifacts. The extension names them in its message about a missing program.
const extensionArtifact, programArtifact = "trial-junit", "trial-simrun-"

// WriteMaven writes a Maven repository with the JUnit extension, and an artifact for each program. It needs mvn and a JDK.
func (r *Release) WriteMaven(dir string) error {
	classes, err := r.compile()
	if err != nil {
		return err
	}
	return r.writeRepository(dir, classes)
}

// compile returns the content of the extension's jar. Maven gets a copy, so no earlier build adds to it.
func (r *Release) compile() ([]File, error) {
	project, err := read(r.Source, "java", "pom.xml", "src/main/java/*/*/*.java", "src/main/resources/META-INF/*")
	if err != nil {
		return nil, err
	}
	tmp, err := os.MkdirTemp("", "release-java-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(tmp)
	err = save(tmp, project...)
	if err != nil {
		return nil, err
	}
	cmd := exec.Command("mvn", "--batch-mode", "--quiet", "compile")
	cmd.Dir = tmp
	out, err := cmd.CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("compiling the JUnit extension: %w\n%s", err, out)
	}
	return read(os.DirFS(tmp), "target/classes", "META-INF/*", "*/*/*.class")
}

func (r *Release) writeRepository(dir string, classes []File) error {
	sources, err := read(r.Source, "java/src/main/java", "*/*/*.java")
	if err != nil {
		return err
	}
	for _, p := range r.Programs {
		sum := sha256.Sum256(p.Binary)
		id := text("id", fmt.Sprintf("%x", sum[:4])) // the folder into which the extension unpacks it
		content := below("META-INF/simrun/"+p.id(), append([]File{id, p.file()}, p.Licenses...)...)
		err = r.writeArtifact(dir, programArtifact+p.id(), "", jar{".jar", content})
		if err != nil {
			return err
		}
	}
	classes = slices.Concat(classes, below("META-INF", r.Programs[0].Licenses...))
	return r.writeArtifact(dir, extensionArtifact, r.dependencies(), jar{".jar", classes}, jar{"-sources.jar", sources})
}

// jar is a file of an artifact: the end of its name, and its content without the manifest.
type jar struct {
	suffix string
	files  []File
}

func (r *Release) writeArtifact(dir, artifact, dependencies string, jars ...jar) error {
	stem := path.Join(strings.ReplaceAll(r.MavenGroup, ".", "/"), artifact, r.number(), artifact+"-"+r.number())
	head := text("META-INF/MANIFEST.MF", "Manifest-Version: 1.0\r\nAutomatic-Module-Name: "+strings.ReplaceAll(artifact, "-", ".")+"\r\n\r\n")
	files := withChecksums(text(stem+".pom", r.pom(artifact, dependencies)))
	for _, j := range jars {
		file, err := r.archive(stem+j.suffix, writeZip, append([]File{head}, j.files...))
		if err != nil {
			return err
		}
		files = append(files, withChecksums(file)...)
	}
	return save(dir, files...)
}

// withChecksums adds the files that Maven asks a repository for.
func withChecksums(f File) []File {
	return []File{f, text(f.Path+".sha1", fmt.Sprintf("%x", sha1.Sum(f.Data))), text(f.Path+".md5", fmt.Sprintf("%x", md5.Sum(f.Data)))}
}

func (r *Release) pom(artifact, dependencies string) string {
	return fmt.Sprintf(`<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  %s
  <name>%s</name>
  <description>%s</description>
  <url>%s</url>
  <licenses><license><name>%s</name></license></licenses>
  %s
</project>
`, r.coordinates(artifact), artifact, summary, r.Homepage, license, dependencies)
}

func (r *Release) coordinates(artifact string) string {
	return fmt.Sprintf("<groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>", r.MavenGroup, artifact, r.number())
}

// dependencies returns the part of the extension's POM with which Maven downloads only the program for its platform. A single
// program needs no profile, which Gradle would ignore. JUnit and Spring are the user's.
func (r *Release) dependencies() string {
	on := func(p Program) string {
		return "<dependencies><dependency>" + r.coordinates(programArtifact+p.id()) + "</dependency></dependencies>"
	}
	if len(r.Programs) == 1 {
		return on(r.Programs[0])
	}
	var profiles strings.Builder
	for _, p := range r.Programs {
		fmt.Fprintf(&profiles, `
    <profile>
      <id>%s</id>
      <activation><os>%s<arch>%s</arch></os></activation>
      %s
    </profile>`, p.id(), p.mavenOS, p.mavenArch, on(p))
	}
	return "<profiles>" + profiles.String() + "\n  </profiles>"
}
