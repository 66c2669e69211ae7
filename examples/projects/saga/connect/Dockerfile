# Kafka Connect with Debezium's connector for PostgreSQL. mvn package downloads the jars.
FROM eclipse-temurin:25-jre
WORKDIR /connect
COPY target/*.jar lib/
COPY *.properties outbox.json start.sh ./
USER nobody
CMD ["sh", "start.sh"]
