package io.hearsay.system.packaging;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Enforces the dependencies that the README of each top-level folder permits, and the rules for the public API. */
@Tag("ci")
class ModulesTest
{
    private static final JavaClasses ALL_CLASSES = ArchitectureRules.mainClasses("io.hearsay");
    /** The public types of a framework's adapter extend the types of that framework. */
    private static final JavaClasses LIBRARY = ALL_CLASSES.that(resideOutsideOfPackages("..spring..", "..hibernate.."));

    private static final Layer CORE = new Layer(
        null, internal("core"), "java..", "org.agrona..", "org.jspecify..", "com.google.errorprone.annotations..");
    private static final Layer CRYPTO = new Layer(
        CORE, internal("crypto|platform"),
        "javax.crypto..", "javax.security..", "com.sun.security..", "org.bouncycastle..");
    private static final Layer RUNTIME = new Layer(
        CRYPTO, internal("authorization|discovery|engine|host|journal|keys|net|shm|status|tcp"),
        "javax.naming..", "net.openhft.chronicle..");
    private static final Layer API = new Layer(
        RUNTIME, "io.hearsay io.hearsay.engine " + internal("client|codec|launch|member|node|pacing"),
        "javax.sql..", "com.fasterxml.jackson..", "tools.jackson..");
    private static final Layer CACHE =
        new Layer(API, "io.hearsay.cache " + internal("cache"), "com.github.benmanes.caffeine..");
    private static final List<Layer> LAYERS = List.of(
        CORE, CRYPTO, RUNTIME, API, CACHE,
        new Layer(CORE, internal("simnet")),
        new Layer(API, internal("metrics"), "io.prometheus.."),
        new Layer(API, "io.hearsay.aeron " + internal("aeron"), "io.aeron.."),
        new Layer(API, "io.hearsay.test " + internal("sim"), internal("simnet")),
        new Layer(API, internal("cli"), internal("metrics"), "picocli..", "io.netty.."),
        new Layer(CACHE, "io.hearsay.hibernate " + internal("hibernate"), "org.hibernate..", "jakarta.."),
        new Layer(
            CACHE, "io.hearsay.spring " + internal("spring"), internal("metrics"), "org.springframework..",
            "org.aopalliance..", "org.apache.commons.logging..", "io.micrometer..", "org.junit..", "reactor..",
            "org.reactivestreams.."));

    /** A module's packages, separated by spaces. They may use the extras, and anything that the lower layer may use. */
    private record Layer(Layer lower, String packages, String... extras)
    {
        Stream<String> owned()
        {
            return Stream.of(packages.split(" "));
        }

        Stream<String> permitted()
        {
            final Stream<String> direct = Stream.concat(owned(), Stream.of(extras));
            return lower == null ? direct : Stream.concat(direct, lower.permitted());
        }
    }

    private static String internal(final String alternatives)
    {
        return "io.hearsay.internal.(" + alternatives + ")..";
    }

    @Test
    void shouldAssignEveryPackageToAModule()
    {
        classes().should().resideInAnyPackage(LAYERS.stream().flatMap(Layer::owned).toArray(String[]::new))
            .check(ALL_CLASSES);
    }

    @Test
    void shouldUseOnlyPermittedDependencies()
    {
        LAYERS.forEach(layer -> classes().that().resideInAnyPackage(layer.owned().toArray(String[]::new))
            .should().onlyDependOnClassesThat().resideInAnyPackage(layer.permitted().toArray(String[]::new))
            .check(ALL_CLASSES));
    }

    @ParameterizedTest
    @CsvSource({
        "topic, send|callback|message|lifecycle", "table, send|callback|message|lifecycle",
        "request, send|callback|message|lifecycle", "cache, send|callback|message|lifecycle",
        "file, table|callback", "role, table|send|callback|message|lifecycle",
        "counter, table|send|callback|message|lifecycle",
        "send, callback|message|lifecycle", "callback, lifecycle", "message, message", "lifecycle, lifecycle"})
    void shouldKeepTheFeaturesOfANodeIndependent(final String feature, final String lower)
    {
        checkUsesOnly("io.hearsay.internal.node.", feature, lower);
    }

    @ParameterizedTest
    @CsvSource({"table, connection", "request, connection|delivery", "connection, delivery", "delivery, delivery"})
    void shouldKeepTheFeaturesOfAClientAboveItsConnection(final String feature, final String lower)
    {
        checkUsesOnly("io.hearsay.internal.client.", feature, lower);
    }

    private static void checkUsesOnly(final String parent, final String feature, final String lower)
    {
        noClasses().that().resideInAPackage(parent + feature).should().dependOnClassesThat(
            resideInAPackage(parent + ".").and(resideOutsideOfPackages(parent + "[" + feature + "|" + lower + "]")))
            .check(ALL_CLASSES);
    }

    @Test
    void shouldHaveOnlyAnnotationsAutoConfigurationsAndAdaptersInPublicPackageOfStarter()
    {
        final Set<String> adapters = ALL_CLASSES.stream()
            .filter(type -> type.getPackageName().equals("io.hearsay.spring") && type.isTopLevelClass())
            .filter(type -> !type.isInterface() &&
                !type.isAnnotatedWith("org.springframework.boot.autoconfigure.AutoConfiguration"))
            .map(JavaClass::getSimpleName).collect(Collectors.toSet());

        assertEquals(Set.of("HearsayCacheManager", "HearsayMetrics"), adapters);
    }

    @Test
    void shouldExposeNoInternalTypesInPublicApi()
    {
        ArchitectureRules.checkApi(LIBRARY);
    }

    @Test
    void shouldHaveNoImplementationInPublicPackages()
    {
        ArchitectureRules.checkApiHasNoImplementation(LIBRARY);
    }

    @Test
    void shouldHaveNoCyclesBetweenPackages()
    {
        ArchitectureRules.checkCycles(ALL_CLASSES);
    }

    @Test
    void shouldHaveNoLongCyclesBetweenClasses()
    {
        ArchitectureRules.checkClassCycles(ALL_CLASSES);
    }
}
