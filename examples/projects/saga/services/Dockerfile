FROM python:3.15-slim
RUN pip install --no-cache-dir confluent-kafka==2.16.2 psycopg2-binary==2.9.13
WORKDIR /app
COPY *.py ./
USER nobody
STOPSIGNAL SIGINT
ENTRYPOINT ["python3"]
