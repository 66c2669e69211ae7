# The job with Flink's libraries, which run it in one process. mvn package builds it.
FROM eclipse-temurin:25-jre
RUN install -d -o nobody /checkpoints
WORKDIR /job
COPY target/*.jar payment.avsc ./
USER nobody
CMD ["java", "-Xmx512m", "--add-opens=java.base/java.util=ALL-UNNAMED", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", "*", "Sums"]
