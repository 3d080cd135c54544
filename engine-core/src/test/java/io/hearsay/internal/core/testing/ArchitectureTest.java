package io.hearsay.internal.core.testing;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import io.hearsay.internal.core.agent.GossipAgent;
import org.junit.jupiter.api.Test;

class ArchitectureTest
{
    private static final JavaClasses CLASSES = ArchitectureRules.mainClasses();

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
    void shouldHaveNoCyclesBetweenPackages()
    {
        ArchitectureRules.checkCycles(CLASSES);
    }

    @Test
    void shouldHaveNoLongCyclesBetweenClasses()
    {
        ArchitectureRules.checkClassCycles(CLASSES);
    }
}
