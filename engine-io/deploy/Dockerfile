# mvn -q package -Dquick
# docker build -t hearsay -f engine-io/deploy/Dockerfile engine-io/target
# docker run --read-only --network host --user $(id -u) -v $PWD/cluster.key:/cluster.key:ro hearsay \
#     node --key-file /cluster.key --discovery 10.0.0.6:7400
FROM eclipse-temurin:25-jre
COPY --chmod=644 hearsay.jar /app/hearsay.jar
USER 10001:10001
ENTRYPOINT ["java", "-jar", "/app/hearsay.jar"]
