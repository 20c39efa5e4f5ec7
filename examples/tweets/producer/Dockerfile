# Compiles the producer in the folder $PROJECT.  The image that runs it has neither Maven nor the compiler.
# Java and Maven are Debian 12's, because one producer has Scala 2.11 and kafka-clients 0.10.
ARG BASE_IMAGE=debian:bookworm-slim

FROM $BASE_IMAGE AS java
RUN apt-get update -q && apt-get install -q -y --no-install-recommends default-jre-headless && rm -rf /var/lib/apt/lists/*

FROM java AS build
RUN apt-get update -q && apt-get install -q -y --no-install-recommends maven
ARG PROJECT
WORKDIR /project
COPY $PROJECT .
RUN JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 mvn --batch-mode --no-transfer-progress

FROM java
COPY --from=build /project/target /producer
RUN install -d -o nobody /data
USER nobody
ENTRYPOINT ["java", "-Xmx128m", "-XX:TieredStopAtLevel=1", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", \
            "-cp", "/producer/classes:/producer/dependency/*", "TweetsProducer"]
