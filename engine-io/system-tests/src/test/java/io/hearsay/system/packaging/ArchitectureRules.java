package io.hearsay.system.packaging;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks dependency cycles and the public API in the bytecode of the production classes.
 */
final class ArchitectureRules
{
    private static final int MAX_CYCLE = 4;
    private static final String AERON_API = "io.hearsay.aeron";
    private static final Set<String> API =
        Set.of("io.hearsay", "io.hearsay.engine", "io.hearsay.cache", "io.hearsay.test", AERON_API);
    private static final String CAFFEINE = "com.github.benmanes.caffeine.cache";

    /** The cycle rules ignore references from public types to implementations, which static factories need. */
    private static final DescribedPredicate<JavaClass> PUBLIC_TYPE = resideInAnyPackage(API.toArray(String[]::new));
    private static final DescribedPredicate<JavaClass> IMPLEMENTATION = resideInAnyPackage("io.hearsay.internal..");

    private ArchitectureRules()
    {
    }

    /** Imports the production classes in the given packages and their subpackages from the class path. */
    static JavaClasses mainClasses(final String... packages)
    {
        // The rules need only class names, so JDK and library classes are not loaded.
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        return new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption((location) -> !location.contains("-tests.jar") && !location.contains("/hearsay/system/"))
            .importPackages(packages);
    }

    /**
     * Checks that the signatures of the public API expose no internal types, and that all other package names contain
     * "internal".
     */
    static void checkApi(final JavaClasses classes)
    {
        for (final JavaClass type : classes)
        {
            final boolean isInApi = API.contains(type.getPackageName());
            assertTrue(
                isInApi || type.getPackageName().contains(".internal"),
                () -> type.getName() + " must be in an API package or in a package whose name contains 'internal'.");
            if (isInApi && isPublic(type))
            {
                checkSignatures(type);
            }
        }
    }

    /** Checks that the library's API packages contain only interfaces, builders, exceptions and immutable values. */
    static void checkApiHasNoImplementation(final JavaClasses classes)
    {
        for (final JavaClass type : classes)
        {
            if (API.contains(type.getPackageName()) && !type.isInterface())
            {
                final boolean isBuilder = type.getSimpleName().endsWith("Context");
                final boolean isImmutable =
                    type.getFields().stream().allMatch((field) -> field.getModifiers().contains(JavaModifier.FINAL));
                assertTrue(
                    (isBuilder || isImmutable) && (isPublic(type) || !type.isTopLevelClass()),
                    () -> type.getName() + " is an implementation class. Move it to an internal package.");
            }
        }
    }

    private static boolean isPublic(final JavaClass type)
    {
        return type.getModifiers().contains(JavaModifier.PUBLIC) &&
            type.getEnclosingClass().map(ArchitectureRules::isPublic).orElse(true);
    }

    private static void checkSignatures(final JavaClass type)
    {
        type.getRawSuperclass().ifPresent((parent) -> checkMentioned(type, parent, type.getName()));
        type.getRawInterfaces().forEach((parent) -> checkMentioned(type, parent, type.getName()));
        type.getMembers().stream()
            .filter((member) -> member.getModifiers().contains(JavaModifier.PUBLIC) ||
                member.getModifiers().contains(JavaModifier.PROTECTED))
            .forEach((member) -> member.getAllInvolvedRawTypes()
                .forEach((mentioned) -> checkMentioned(type, mentioned, member.getFullName())));
    }

    private static void checkMentioned(final JavaClass type, final JavaClass mentioned, final String where)
    {
        final String used = mentioned.getBaseComponentType().getPackageName();
        assertTrue(
            used.isEmpty() || API.contains(used) || used.startsWith("java.") || used.startsWith("org.agrona") ||
                used.equals("javax.sql") ||
            used.equals(CAFFEINE) && type.getPackageName().equals("io.hearsay.cache") ||
                used.startsWith("io.aeron") && type.getPackageName().equals(AERON_API),
            () -> where + " exposes the non-API type " + mentioned.getName());
    }

    /** Checks that there are no dependency cycles between packages. */
    static void checkCycles(final JavaClasses classes)
    {
        slices().matching("io.(**)").should().beFreeOfCycles()
            .ignoreDependency(PUBLIC_TYPE, IMPLEMENTATION).check(classes);
    }

    /**
     * Checks that no dependency cycle contains more than four classes. A nested class counts as its outermost class.
     */
    static void checkClassCycles(final JavaClasses classes)
    {
        final Map<String, Set<String>> uses = new TreeMap<>();
        for (final JavaClass type : classes)
        {
            type.getDirectDependenciesFromSelf().stream()
                .map((dependency) -> dependency.getTargetClass().getBaseComponentType())
                .filter((used) -> classes.contain(used.getName()))
                .filter((used) -> !(PUBLIC_TYPE.test(type) && IMPLEMENTATION.test(used)))
                .forEach((used) ->
                    uses.computeIfAbsent(outermost(type), (name) -> new TreeSet<>()).add(outermost(used)));
        }

        final Map<String, Set<String>> reached = new TreeMap<>();
        uses.keySet().forEach((type) -> reached.put(type, reachableFrom(type, uses)));
        for (final String type : uses.keySet())
        {
            final List<String> cycle = reached.get(type).stream()
                .filter((other) -> reached.getOrDefault(other, Set.of()).contains(type)).toList();
            assertTrue(cycle.size() <= MAX_CYCLE, "These classes form a dependency cycle: " + cycle);
        }
    }

    private static Set<String> reachableFrom(final String type, final Map<String, Set<String>> uses)
    {
        final Set<String> reached = new TreeSet<>();
        final ArrayDeque<String> next = new ArrayDeque<>(List.of(type));
        while (!next.isEmpty())
        {
            uses.getOrDefault(next.poll(), Set.of()).stream().filter(reached::add).forEach(next::add);
        }

        return reached;
    }

    private static String outermost(final JavaClass type)
    {
        return type.getEnclosingClass().map(ArchitectureRules::outermost).orElse(type.getName());
    }
}
