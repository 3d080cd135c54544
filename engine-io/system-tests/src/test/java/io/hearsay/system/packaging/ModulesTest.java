package io.hearsay.system.packaging;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import io.hearsay.internal.core.agent.GossipAgent;
import io.hearsay.internal.core.testing.ArchitectureRules;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks the architecture rules across modules. This test is in perf because perf depends on the other modules.
 */
class ModulesTest
{
    private static final JavaClasses ALL_CLASSES = ArchitectureRules.mainClasses("io.hearsay")
        .that(JavaClass.Predicates.resideOutsideOfPackages("..spring..", "..hibernate.."));

    /** The scale benchmark puts the test kit on the class path, but the kit is not part of the engine. */
    private static final JavaClasses CLASSES = ALL_CLASSES
        .that(JavaClass.Predicates.resideOutsideOfPackages("io.hearsay.test..", "io.hearsay.internal.sim.."));

    @Test
    void shouldImportModuleClasses()
    {
        assertTrue(CLASSES.contain(GossipAgent.class));
    }

    @Test
    void shouldUseOnlyPermittedDependencies()
    {
        ArchitectureRules.checkModules(CLASSES);
    }

    @Test
    void shouldExposeNoInternalTypesInPublicApi()
    {
        ArchitectureRules.checkApi(ALL_CLASSES);
    }

    @Test
    void shouldHaveNoImplementationInPublicPackages()
    {
        ArchitectureRules.checkApiHasNoImplementation(ALL_CLASSES);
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
